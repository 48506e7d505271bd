import { SECOND } from "../../../../../core/kernel/index.js";
import { textOf } from "../../../../../core/view/index.js";
import type { Entry } from "../../entry.js";
import type { Context, Message, Program, Said } from "../../program.js";
import { certificateErrorOf, failureOf, linkErrorOf } from "./errors.js";
import { RAFT_MESSAGES } from "./raft-messages.js";
import {
  durationOf,
  fact,
  HAS_WRITTEN,
  IDENTITY,
  itemsOf,
  row,
  type Says,
  type Value,
} from "./row.js";

/** Effects, which fill the log in every outage. They show when it began, and that their writer was running. */
const REQUESTS: readonly Message[] = [
  {
    match:
      /^request stats$|^trace\[\d+\] |ignored out-of-date read index response|resending ReadIndex/,
  },
  row("waiting for ReadIndex response", null, () => stuck(SECOND / 2)),
  row(
    /request .*took too long|apply entries took too long/,
    /too long [([](?<took>[\d.]+\S*?s)/,
    (value) => {
      const took = durationOf(value("took", "took"));
      return took < SECOND ? null : stuck(took);
    },
  ),
  row("timed out waiting for read index", null, () => stuck(0)),
  row(/failed to publish local member|publish error: /, null, () => null),
  row(
    /failed to apply request|database space exceeded|exceeded backend quota/,
    null,
    (value, { message }) => {
      const text = `${message} ${value("", "error")}`;
      if (text.includes("corrupt cluster"))
        return fact("etcd.write-refused", { reason: "corrupt" });
      // A client has asked for something that does not exist.
      if (/lease (?:not found|already exists)|mvcc: required revision|key not found/.test(text))
        return [];
      const isQuota = /etcdserver: no space|space exceeded|backend quota/.test(text);
      return isQuota ? fact("etcd.write-refused", { reason: "quota" }) : null;
    },
  ),
];

const stuck = (took: number): Said => fact("etcd.request-stuck", { took });

/** What an error says about a peer, or about the certificate of one side. */
function linkFacts(peer: string, error: string, url = ""): Said[] {
  const [, own = "", read] = /(?:read|write) tcp (\S+):\d+->(\S+):\d+/.exec(error) ?? [];
  const address = read ?? /dial tcp (\S+):\d+/.exec(error)?.[1] ?? "";
  const [how, problem] = [linkErrorOf(error), certificateErrorOf(error)];
  const about = { peer, url: url || address, ownAddress: own };
  if (problem !== null) return [certificate(problem, error, about)];
  if (how === null) return [fact(IDENTITY, about)];
  const dialed = /dial tcp (\S+:\d+)/.exec(error)?.[1];
  return [fact("etcd.peer-unreachable", { ...about, how, ...(dialed && { dialed }) })];
}

function certificate(problem: string, error: string, about: Said["data"]): Said {
  const expiredAt = /is after (\d[\w:+-]+)/.exec(error)?.[1];
  const isOwn = error.includes("remote error: ");
  return fact("etcd.certificate-refused", {
    ...about,
    problem,
    isOwn,
    ...(expiredAt && { expiredAt }),
  });
}

const link: Says = (value) =>
  linkFacts(
    value("peer", "remote-peer-id", "peer-id", "remote-member-id"),
    value("error", "error"),
    value("url", "address"),
  );

const PEERS: readonly Message[] = [
  row(
    /ID mismatch/,
    /(?:\[(?<peer>\w+)\]=|got )(?<other>\w*)(?:, local=| want )(?<own>\w+)/,
    (value) =>
      value("own", "local-member-cluster-id") === ""
        ? null
        : fact("etcd.cluster-mismatch", {
            peer: value("peer", "remote-peer-id", "remote-peer-server-name"),
            cluster: value("other", "remote-peer-cluster-id"),
            own: value("own", "local-member-cluster-id"),
          }),
  ),
  row(
    "rejected connection",
    /from "(?<from>[^"]*)" \(error "(?<error>.*)/,
    (value, { message }) => {
      const error = value("error", "error");
      // A probe of the port connects and hangs up.
      if (/^EOF\b/.test(error)) return [];
      const [problem, from] = [certificateErrorOf(error), value("from", "remote-addr")];
      if (problem === null && !error.includes("tls: ")) return null;
      const isClient = message.includes("client endpoint");
      // A client may have the address of a member.
      return isClient || problem === null
        ? certificate(problem ?? "other", error, { address: from.replace(/:\d+$/, ""), isClient })
        : certificate(problem, error, { url: from });
    },
  ),
  row(
    /^lost TCP streaming|^peer became inactive|^prober detected unhealthy|^failed to get version/,
    null,
    link,
  ),
  row("cannot get the version of", /member (?<peer>\w+) \((?<error>.*)/, link),
  row(/lost the TCP streaming .* reader/, /peer (?<peer>\w+)/, (value) =>
    linkFacts(value("peer"), "EOF"),
  ),
  row("health check for peer ", /peer (?<peer>\w+) (?:could not connect: (?<error>.*))?/, link),
  row(
    "failed to reach the peer",
    /URL\((?<url>[^)]*)\) of member (?<peer>\w+) \((?<error>.*)/,
    link,
  ),
  row(/failed to (?:dial|read|write) \w+ on /, /(?<error>failed to \w+ (?<peer>\w+) on .*)/, link),
  row(
    /(?:peer|connection with) (?:\w+ )?became active/,
    /(?:peer|with) (?<peer>\w+) became/,
    (value) => fact("etcd.peer-reached", { peer: value("peer", "peer-id") }),
  ),
  row(
    /rejected (?:the )?stream from .* it was removed|message from removed member/,
    /(?:from peer|removed member) (?<peer>[0-9a-f]{6,})/,
    (value) => {
      const peer = value("peer", "remote-peer-id-from", "removed-member-id");
      return peer === "" ? null : fact("etcd.removed-member-refused", { peer });
    },
  ),
  row(
    /prober found high clock drift|clock difference against peer/,
    /peer (?<peer>\w+) is too high \[(?<by>\S+)/,
    (value) =>
      fact("etcd.clock-ahead", {
        peer: value("peer", "remote-peer-id"),
        by: durationOf(value("by", "clock-drift")),
        roundTrip: durationOf(value("", "rtt")),
      }),
  ),
];

/** A process writes several lines as it starts. `joinStarts` makes one fact of them; `part` is their order. */
function start(part: number, settings: Said["data"]): Said {
  const known = Object.entries(settings).filter(([, each]) => each !== "" && each !== undefined);
  return fact("etcd.started", { part, ...Object.fromEntries(known) });
}

const millisOf = (text: string): number | undefined => durationOf(text) / 1000 || undefined;

/** `a=URL,b=URL` */
const namesIn = (cluster: string): Said[] =>
  [...cluster.matchAll(/([^\s,=[]+)=(\w+:[^\s,\]]+)/g)].map(([, name, url]) =>
    fact(IDENTITY, { name, url }),
  );

const SETTINGS: Readonly<Record<string, (text: string) => Said | Said[]>> = {
  name: (name) => [start(1, { name }), fact(IDENTITY, { ownName: name })],
  heartbeat: (text) => start(1, { heartbeatMs: millisOf(text) }),
  election: (text) => start(1, { electionTimeoutMs: millisOf(text) }),
  "initial cluster": namesIn,
  "initial advertise peer URLs": (urls) => fact(IDENTITY, { ownAddress: urls.split(",")[0] }),
};

const own = (value: Value, entry: Entry, urls: string): Said =>
  fact(IDENTITY, { ownName: value("", "name"), ownAddress: itemsOf("", entry, urls)[0] ?? "" });

/** A key in the memory of a file: whether the last start found data. Absent if the file has no start. */
const HAS_DATA = "etcd has data";

const LIFE: readonly Message[] = [
  row(/^Running: $|^Running:$|etcd Version: /, /Version: (?<version>\S+)/, (value, _, memory) => {
    memory.set(HAS_DATA, false);
    return start(0, { version: value("version") });
  }),
  row(/already (?:been )?initialized/, null, (_, __, memory) => {
    memory.set(HAS_DATA, true);
    return null;
  }),
  row("starting an etcd server", null, (value, entry) => [
    start(1, {
      version: value("", "etcd-version"),
      name: value("", "name"),
      heartbeatMs: millisOf(value("", "heartbeat-interval")),
      electionTimeoutMs: millisOf(value("", "election-timeout")),
      preVote: entry.fields["pre-vote"],
      quotaBytes: entry.fields["quota-backend-bytes"] ?? entry.fields["quota-size-bytes"],
      forced: entry.fields["force-new-cluster"] === true || undefined,
    }),
    own(value, entry, "initial-advertise-peer-urls"),
    ...namesIn(value("", "initial-cluster")),
  ]),
  row(
    /^(?:\w+: )?(?:name|heartbeat|election|initial cluster|initial advertise peer URLs) = /,
    /^(?:\w+: )?(?<key>[\w ]+) = (?<text>.*)/,
    (value) => SETTINGS[value("key")]?.(value("text").trim()) ?? null,
  ),
  row(
    /starting local member|forcing restart|start(?:ing)? member \w+ in cluster/,
    /member (?<self>\w+) in cluster (?<cluster>\w+)/,
    (value, { message }) =>
      start(2, {
        cluster: value("cluster", "cluster-id"),
        hasData: message.includes("restart"),
        forced: message.includes("forcing") || undefined,
      }),
  ),
  row(/published (?:\{Name|local member)/, /\{Name:(?<name>\S+)/, (value) => {
    const name = /Name:(\S+)/.exec(value("", "local-member-attributes"))?.[1];
    return [fact("etcd.ready"), fact(IDENTITY, { ownName: name ?? value("name") })];
  }),
  row(
    /^serving peer traffic|listening for peers on /,
    /peers on (?:\w+:\/\/)?(?<address>\S+)/,
    (value) => fact("etcd.listening", { address: value("address", "address") }),
  ),
  row("ready to serve client requests", null, () => fact("etcd.ready")),
  row(/received (?:\w+ )?signal[;,] shutting down/, null, () =>
    fact("etcd.stopped", { reason: "stopped" }),
  ),
  row(/^clos(?:ing|ed) etcd server/, null, (value, entry) =>
    own(value, entry, "advertise-peer-urls"),
  ),
  row(/^applied snapshot|finished applying incoming snapshot/, null, () =>
    fact("etcd.restored", { from: "leader" }),
  ),
];

const MEMBERS: readonly Message[] = [
  row(
    /^(?:[\w/]+: )?(?:added (?:local )?member|ignore already added member|recovered\/added member)/,
    /member (?<peer>\w+) \[(?<urls>[^\]]*)\] (?<how>to|from)/,
    (value, entry) => {
      const isStored = value("how") === "from" || entry.message.includes("recovered");
      const prefix = entry.message.includes("recovered") ? "recovered-remote-peer" : "added-peer";
      const field = prefix === "added-peer" ? "added-peer-peer-urls" : `${prefix}-urls`;
      const peerUrls = itemsOf(value("urls"), entry, field);
      return fact("etcd.member-added", {
        peer: value("peer", `${prefix}-id`),
        url: peerUrls[0] ?? "",
        peerUrls,
        learner: entry.fields[`${prefix}-is-learner`] === true,
        ...(isStored && { isStored }),
      });
    },
  ),
  row(/^(?:[\w/]+: )?removed member/, /member (?<peer>\w+) from/, (value) =>
    fact("etcd.member-removed", { peer: value("peer", "removed-remote-peer-id") }),
  ),
];

const HEALTH: readonly Message[] = [
  row(/slow fdatasync|sync duration of /, /duration of (?<took>[^,]+)/, (value) =>
    fact("etcd.slow-sync", { took: durationOf(value("took", "took")) }),
  ),
  row("failed to send out heartbeat on time", /(?:timeout|exceeded) for (?<by>[^,)]+)/, (value) =>
    fact("etcd.heartbeat-late", { by: durationOf(value("by", "exceeded-duration")) }),
  ),
  // k3s and RKE2 list the alarms as they start.
  row(/Errors present on etcd cluster.* alarm:/, /alarm:(?<alarm>[A-Z]+)/, (value) =>
    fact("etcd.alarm", { alarm: value("alarm"), raised: true }),
  ),
  // The leader names the member that differs. Its alarm may not.
  row(
    /hashes must match|from follower must be less than|failed compaction hash check|from member \w+, expected /,
    /from member (?<peer>\w+)/,
    (value) =>
      fact("etcd.alarm", {
        alarm: "CORRUPT",
        raised: true,
        peer: value("peer", "follower-peer-id"),
      }),
  ),
  row(
    /alarm (?:\w+ )?(?:raised|disarmed)/,
    /alarm (?<alarm>[A-Z]+) \w+(?: by peer (?<peer>\w+))?/,
    (value, { message }) => {
      const [alarm, peer] = [value("alarm", "alarm"), value("peer", "from")];
      const isNamed = alarm === "CORRUPT" && !/^0?$/.test(peer);
      return fact("etcd.alarm", {
        alarm,
        raised: message.includes("raised"),
        ...(isNamed && { peer }),
      });
    },
  ),
];

/** "discovery failed" and "server error" end unrelated failures, so the error decides. */
const failed = ({ message, fields }: Entry, memory: Context["memory"]): Said => {
  const [first = ""] = message.split("\n", 1);
  const error = textOf(fields, "error") || first.replace(/^(?:etcdmain|etcdserver): /, "");
  const failure = failureOf(`${first} ${error}`, memory.get(HAS_DATA));
  return fact("etcd.failed", { failure, error });
};

/** Messages with which a member ends, but that may lack the level fatal. Under systemd, capnslog writes no level at all. */
const FATAL = [
  /^(?:discovery failed|server error|(?:creating peer )?listener failed|failed to start etcd$|failed to verify flags)/,
  /^failed to purge \w+ |cannot be downgraded|^error listing data dir|file descriptor limit\[/,
  /cannot (?:commit tx|begin tx|open database at)|raft save (?:state|snapshot)|(?:open|read|create) wal error/,
  /tocommit\(\d+\) is out of range|state\.commit \d+ is out of range|walpb: crc mismatch|snap: crc mismatch/,
  /recovering backend from snapshot error|of the backend is missing|freepages: failed|[Cc]heckInitialHashKV failed/,
  /wal: (?:file not found|max entry size)|found data inconsistency with peers|cannot access data directory/,
  /member \w+ has already been bootstrapped|^(?:\w+: )?the member has been permanently removed/,
  /listen tcp \S+:(?:2379|2380|4001|7001): bind: |\/member\/(?:snap|wal)\S*: (?:no space left|input\/output)/,
  /error verifying flags|couldn't find local name|error validating peerURLs|--initial-cluster (?:has|must)/,
  /^panic: (?:invalid (?:freelist )?page|page \d+ already freed|assertion failed: Page expected)/,
  /cannot fetch cluster info from peer urls|discovery: (?:cluster is full|duplicate|size key|too many)/,
  /has previously registered with discovery service|was used, but failed to bootstrap the cluster/,
];

const anyOf = (patterns: readonly RegExp[]): RegExp =>
  new RegExp(patterns.map(({ source }) => source).join("|"));

const FAILURES: readonly Message[] = [
  // k3s and RKE2 write this at level info, and never start to serve.
  row(/not a member of the etcd cluster/, /expect: (?<name>[^=\s]+)=/, (value, entry) => [
    fact("etcd.failed", { failure: "address-changed", error: entry.message }),
    fact(IDENTITY, { ownName: value("name") }),
  ]),
  // It waits for the lock without a limit, and says so once, at level info.
  row(/db file is flocked by another|another etcd process is using/, null, (_, { message }) =>
    fact("etcd.failed", { failure: "locked", error: message, isWaiting: true }),
  ),
  row(anyOf(FATAL), null, (_, entry, memory) => failed(entry, memory)),
  {
    // Every Go program panics in these words.
    match: /^(?:panic|fatal error): (?!.*no space left)/,
    says: (_, entry, { memory }) =>
      entry.program.startsWith("etcd") || memory.has(HAS_WRITTEN) ? failed(entry, memory) : null,
  },
];

/** k3s has etcd inside, and other programs share its loggers. Their fatal lines are not those of a member. */
function dies(entry: Entry, { memory }: Context): Said | null {
  const { program, original, fields } = entry;
  const hasItsLogger = "caller" in fields || / C \| /.test(original);
  const isOwn =
    program.startsWith("etcd") ||
    (hasItsLogger && memory.has(HAS_WRITTEN)) ||
    / C \| etcd(?:main|server)|go\.etcd\.io\//.test(original);
  return isOwn ? failed(entry, memory) : null;
}

/** Whole messages that every start, stop or reconnection brings, although they are warnings or errors. */
const HARMLESS = [
  /^Running http and grpc server on single port|simple token is not cryptographically signed$/,
  /Deprecated '--logger=capnslog' flag is set|failed to detect default host/,
  /failed to notify systemd for readiness|forgot to set Type=notify/,
  /^(?:closed|established|stopped) TCP streaming connection with remote peer$/,
  /closed an existing TCP streaming connection with peer \w+ \([\w ]+\)$/,
];

/** The servers of a member complain as it closes them. */
const CLOSING =
  /^(?:stopp(?:ed|ing) \w+ grpc server due to error|setting up serving from embedded etcd failed)/;

/** The topics of messages that say nothing about an incident, or nothing that another one doesn't. */
const ROUTINE = [
  /(?:start|stopp)(?:ed|ing) (?:remote peer|peer |stream|HTTP pipelining|serving peer)/,
  /TCP streaming connection|(?:added|removed) (?:new )?(?:remote )?peer|set message encoder/,
  /(?:cluster|storage) version|enabled (?:capabilities|backend quota)|fast-forwarding|election tick advance/,
  /listening for (?:peers|client)|configuring \w+ listeners|serving (?:\w+ )?(?:client|peer|metrics)|now serving peer/,
  /(?:data dir|member dir|snapshot count|advertise client URLs) = |Git SHA: |Go Version: |Go OS\/Arch: /,
  /maximum number of CPUs|(?:peer|client) ?TLS/,
  /starting (?:etcd )?server|opened backend db|Recovering WAL|recovered v[23] /,
  /kvstore restored|init daemon|cmux::serve|grpc service status|bbolt db|Opening db file/,
  /to purge file|purged(?: file|$)|leadership transfer|promote member|configuration change through raft|^bootstrap|^Bootstrapping WAL/,
  /scheduled compaction|compact tree index|store\.index: compact|storing new hash|compacted [Rr]aft log|defragment/,
  /(?:triggering|saved|sending|sent|receiving|applying) (?:\w+ )?snapshot|start to snapshot|^restor(?:ed|ing) \w+ store/,
  /serving \/health|\/health OK|created a new WAL segment|segmented wal file|(?:ing|ed) auto-compaction/,
  /recognized (?:and used )?environment variable/,
];

/** Signs of trouble whose cause other messages show. */
const EFFECTS = [
  /lost (?:the )?TCP streaming|became inactive/,
  /failed to find (?:remote peer|member \w+) in cluster|data-dir used by this member|\/health error/,
  /server is likely overloaded|failed to process Raft message|dropped (?:internal Raft message|Msg)|timed out sending read state/,
];

/** etcd from 2.0 to 3.6 with each of its loggers, also inside k3s and RKE2. Frequent messages come first. */
export const ETCD: Program = {
  name: "etcd",
  tags: /^(?:k3s|rke2|k0s)|(?:^|[-_./])etcd/,
  messages: [
    ...REQUESTS,
    ...PEERS,
    ...RAFT_MESSAGES,
    ...LIFE,
    ...MEMBERS,
    ...HEALTH,
    ...FAILURES,
    { match: anyOf(EFFECTS), says: () => null },
    { match: anyOf(HARMLESS) },
    {
      match: CLOSING,
      says: (_, { fields }) => (/closed|stopping/.test(textOf(fields, "error")) ? [] : null),
    },
    { match: anyOf(ROUTINE), isTopic: true },
  ],
  dies,
};
