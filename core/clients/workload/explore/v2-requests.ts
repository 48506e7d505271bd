import type { ClientReply, Revision, V2Node, V2Request } from "../../../models/etcd/index.js";

/** What a client has learned of the v2 store. */
export interface V2Knowledge {
  /** The highest index in any response. */
  index: Revision;
  /** The last known state of files, by key. */
  readonly files: Map<string, V2Node>;
}

export function createV2Knowledge(): V2Knowledge {
  return { index: 0, files: new Map() };
}

/** Few enough keys that clients meet, with directories, hidden names and names that begin alike. */
const FILES = ["/a", "/ab", "/d/a", "/d/b", "/d/e/a", "/d/_h/a", "/_x", "/d/e/b"] as const;
const DIRECTORIES = ["/d", "/d/e", "/q", "/", "/a", "/d/_h", "/e"] as const;

/** The kinds of requests; one that appears twice is twice as likely. */
const KINDS = [
  "get",
  "get",
  "list",
  "list",
  "list",
  "set",
  "set",
  "set",
  "set",
  "set-ttl",
  "set-ttl",
  "create",
  "create",
  "update",
  "update-ttl",
  "refresh",
  "refresh",
  "swap",
  "swap",
  "swap",
  "delete",
  "delete-dir",
  "delete-if",
  "delete-if",
  "post",
  "post",
  "mkdir",
  "mkdir-ttl",
  "watch",
  "watch",
  "watch",
  "watch",
  "watch",
  "odd",
  "wait",
] as const;

/** The request that numbers below 5040 select. `value` is unique in the run. */
export function v2RequestFor(
  choices: readonly number[],
  known: V2Knowledge,
  value: string,
): V2Request {
  const [kind = 0, file = 0, directory = 0, one = 0, two = 0, three = 0] = choices;
  const key = FILES[file % FILES.length] ?? "/a";
  const dirKey = DIRECTORIES[directory % DIRECTORIES.length] ?? "/d";
  const ttl = 1 + (one % 3);
  const isOne = one % 2 === 1;
  const isTwo = two % 2 === 1;
  // Some watches want the whole history.
  const back = (three % 16) + (two % 8 === 0 ? 1000 : 0);
  switch (KINDS[kind % KINDS.length]) {
    case "get":
      return { op: "get", key, quorum: isOne };
    case "list": {
      const sorted = isTwo;
      return { op: "get", key: dirKey, recursive: three % 3 > 0, sorted, quorum: isOne };
    }
    case "set":
      return { op: "put", key, value };
    case "set-ttl":
      return { op: "put", key, value, ttl };
    case "create":
      return { op: "put", key, value, prevExist: false, ...(isTwo ? { ttl } : {}) };
    case "update":
      return { op: "put", key: three % 8 === 0 ? dirKey : key, value, prevExist: true };
    case "update-ttl":
      return { op: "put", key: isTwo ? dirKey : key, ttl, prevExist: true };
    case "refresh":
      return { op: "put", key, ttl, refresh: true, ...(three % 4 > 0 ? { prevExist: true } : {}) };
    case "swap": {
      const compared = { ...condition(known, key, two, three), ...existence(directory) };
      return { op: "put", key, value, ...compared, ...lifetime(one) };
    }
    case "delete":
      return { op: "delete", key };
    case "delete-dir":
      return { op: "delete", key: dirKey, dir: isOne, recursive: two % 4 === 0 };
    case "delete-if":
      return { op: "delete", key, ...condition(known, key, two, three) };
    case "post":
      return { op: "post", key: three % 4 === 0 ? dirKey : "/q", value, ...(isTwo ? { ttl } : {}) };
    case "mkdir":
      return { op: "put", key: dirKey, dir: true, ...(isTwo ? { prevExist: false } : {}) };
    case "mkdir-ttl":
      return { op: "put", key: dirKey, dir: true, ttl };
    case "odd":
      return ODD[one % ODD.length] ?? { op: "get", key };
    case "wait":
      return { op: "watch", key, waitIndex: known.index + 1 };
    default:
      return {
        op: "watch",
        key: isOne ? dirKey : key,
        recursive: isOne || two % 4 === 0,
        stream: three % 3 === 0,
        ...(two % 3 === 0 ? {} : { waitIndex: Math.max(1, known.index + 4 - back) }),
      };
  }
}

/** Requests that members refuse without a look at the store. */
const ODD: readonly V2Request[] = [
  { op: "put", key: "/a", value: "b", ttl: 1, refresh: true },
  { op: "put", key: "/a", refresh: true },
  { op: "put", key: "/a", value: "b", prevValue: "" },
  { op: "delete", key: "/a", prevValue: "" },
];

/** A compare with the last known value, index, or both. One in four is wrong. */
function condition(
  { files, index }: V2Knowledge,
  key: string,
  which: number,
  wrong: number,
): { readonly prevValue?: string; readonly prevIndex?: Revision } {
  const file = files.get(key);
  const prevValue = wrong % 8 === 0 ? "other" : (file?.value ?? "none");
  const prevIndex = wrong % 8 === 1 ? Math.max(1, index - 1) : (file?.modifiedIndex ?? 1);
  if (which % 3 === 0) return { prevValue };
  return which % 3 === 1 ? { prevIndex } : { prevValue, prevIndex };
}

/** Some compares also say whether the key must exist. */
function existence(choice: number): { readonly prevExist?: boolean } {
  return choice % 10 < 3 ? { prevExist: choice % 10 > 0 } : {};
}

function lifetime(choice: number): { readonly ttl?: number } {
  return choice % 4 === 0 ? { ttl: 1 + (choice % 3) } : {};
}

/** Remembers the indexes and values of a reply. */
export function learnV2(known: V2Knowledge, reply: ClientReply): void {
  if (!("action" in reply)) return;
  known.index = Math.max(known.index, reply.etcdIndex, reply.node.modifiedIndex);
  learnNode(known, reply.node);
}

function learnNode(known: V2Knowledge, node: V2Node): void {
  if (node.value !== undefined) known.files.set(node.key, node);
  for (const child of node.nodes ?? []) learnNode(known, child);
}
