/**
 * Replaces output that must differ between two clusters that get the same requests: addresses, ids derived
 * from addresses or the time, positions in the log, and durations.
 */
export class Canon {
  readonly #names: readonly (readonly [RegExp, string])[];

  /** @param members - the members of one cluster: name, address of the client port, id in hex */
  constructor(
    clusterId: string,
    members: readonly {
      readonly name: string;
      readonly address: string;
      readonly peerUrl: string;
      readonly id: string;
    }[],
  ) {
    const names: (readonly [RegExp, string])[] = [];
    const name = (text: string, as: string): void => {
      names.push([new RegExp(text.replace(/[.]/g, "\\."), "g"), as]);
    };
    for (const member of members) {
      name(member.peerUrl, `<peer of ${member.name}>`);
      name(member.address, `<${member.name}>`);
      name(member.id.replace(/^0+/, ""), `<id of ${member.name}>`);
      name(BigInt(`0x${member.id}`).toString(), `<id of ${member.name}>`);
    }
    name(clusterId.replace(/^0+/, ""), "<cluster>");
    name(BigInt(`0x${clusterId}`).toString(), "<cluster>");
    this.#names = names;
  }

  /** The output of a command with these parts replaced. */
  text(run: string, output: string): string {
    let text = output;
    for (const [pattern, as] of this.#names) text = text.replace(pattern, as);
    for (const [pattern, as] of RULES) text = text.replace(pattern, as);
    text = text.replace(LEASE_KEYS, (_, before: string, keys: string, after: string) => {
      return before + keys.split(/[, ]/).sort().join(" ") + after;
    });
    return UNORDERED.test(run) ? sorted(unaligned(text)) : text;
  }
}

/** Commands that list members in the order of their ids or responses, or keys in no order. */
const UNORDERED = /^(endpoint (health|status)|member|cluster-health|ls)/;

/** The keys of a lease come in the order of a Go map. */
const LEASE_KEYS = /("keys":\[|attached keys\(\[)([^\]]*)(\])/g;

const RULES: readonly (readonly [RegExp, string])[] = [
  // Times in logs, and durations of calls. The output is read as bytes, of which µ has two.
  [/"ts":"?[^",]*"?,/g, '"ts":<time>,'],
  [/"took":[\d.]+/g, '"took":<time>'],
  [/\d+(\.\d+)?(\xc2\xb5s|ms|s)\b/g, "<time>"],
  [/endpoint:\/\/client-[0-9a-f-]+/g, "endpoint://client"],
  // Ids of leases and added members, which are derived from the time. They have 64 bits and are printed without leading
  // zeros, in hex or decimal, so one in 256 has fewer than 15 hex digits.
  [/\b[0-9a-f]{11,16}\b/g, "<id>"],
  [/\b\d{17,20}\b/g, "<id>"],
  // Positions in the log, because every member and every election adds its own entries.
  [/"(raft_term|raftTerm|raftIndex|raftAppliedIndex|dbSize|dbSizeInUse)":\d+/g, '"$1":<n>'],
  [/"(RaftTerm|RaftIndex|RaftAppliedIndex|DBSize|DBSizeInUse)" : \d+/g, '"$1" : <n>'],
  [/\d+ k?B\b/g, "<size>"],
  // The hash and size of a snapshot, because it contains ids of leases and members in a new file layout.
  [/"(Hash|Size)" : \d+/g, '"$1" : <n>'],
  [/, \d+, \d+, \d+, (?=\n|$)/g, ", <term>, <index>, <applied>, "],
  [/\| +\d+ \| +\d+ \| +\d+ \| +\|/g, "| <term> | <index> | <applied> | |"],
  // Remaining seconds of a lease of 600 s, and of TTLs in version 2.
  [/remaining\(\d+<?\w*>?\)/g, "remaining(<time>)"],
  [/"ttl":5\d\d,/g, '"ttl":<time>,'],
  [/"expiration":"[^"]*"/g, '"expiration":<time>'],
  [/TTL: \d+/g, "TTL: <time>"],
  // Indexes in version 2, because it counts changes of the membership, which a restart repeats.
  [/(Created-Index|Modified-Index|X-Etcd-Index): ?\d+/g, "$1: <n>"],
];

/** Tables are as wide as their widest cell. */
function unaligned(text: string): string {
  return text.replace(/ {2,}/g, " ").replace(/-{3,}/g, "---");
}

function sorted(text: string): string {
  return text
    .replace(/"members":\[(.*)\](?=\})/g, (_, list: string) => `"members":[${sortedList(list)}]`)
    .replace(/(ETCD_INITIAL_CLUSTER=")([^"]*)/g, (_, name: string, list: string) => {
      return name + list.split(",").sort().join(",");
    })
    .split("\n")
    .sort()
    .join("\n");
}

function sortedList(objects: string): string {
  return objects
    .split(/(?<=\}),(?=\{)/)
    .sort()
    .join(",");
}
