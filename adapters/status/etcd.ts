import { MILLISECOND } from "../../core/kernel/index.js";
import type { LockStatus, MemberStatus } from "../../core/status/index.js";
import {
  type Fields,
  fieldsOf,
  isFields,
  listOf,
  numberOf,
  textOf,
  textsOf,
} from "../../core/view/index.js";
import type { Look } from "./look.js";

/** The units that run a member. */
export const ETCD_UNITS: readonly string[] = [
  "etcd.service",
  "etcd-member.service",
  "etcd2.service",
];

/**
 * Finds the host's own etcd process, and asks it with etcdctl or curl. Its address and certificates come from its flags, its
 * environment or its configuration file. An etcd in a pod with its own network is not the host's member.
 *
 * locksmith's lock is read as a key, because `locksmithctl status` creates it if it is missing.
 */
export const ETCD_SCRIPT = `pid=
for p in $(pids etcd); do
  n=$(readlink "$R/proc/$p/ns/net" 2>/dev/null) && [ "$n" != "$(readlink "$R/proc/1/ns/net")" ] || { pid=$p; break; }
done
settings() {
  tr '\\0' '\\n' <"$R/proc/$1/environ" | sed -n "s/^$2_//p" | while IFS== read -r k v; do
    case $k in *URLS|*FILE|*INTERVAL|*TIMEOUT|ENDPOINT|GROUP) printf '%s=%s\\n' "$k" "$v";; esac
  done
  tr '\\0' ' ' <"$R/proc/$1/cmdline" | sed 's/ --*\\([a-z-]*\\) \\([^-]\\)/ --\\1=\\2/g' | tr ' ' '\\n' | sed -n 's/^--*//p'
} 2>/dev/null
setting() { printf '%s\\n' "$conf" | grep -i "^$(echo "$1" | tr - .)=" | tail -n 1 | cut -d= -f2-; }
within() { [ -n "$2" ] && [ -r "$R/proc/$1/root$2" ] && echo "$R/proc/$1/root$2" || echo "$2"; }
get() { n=$1; shift; part "$n" curl -sS -m 1 --noproxy '*' \${ca:+--cacert "$ca"} \${crt:+--cert "$crt" --key "$key"} "$@"; }
ctl() { n=$1; shift; part "$n" env ETCDCTL_API=3 etcdctl --endpoints="$url" --dial-timeout=1s --command-timeout=1s \${ca:+--cacert="$ca"} \${crt:+--cert="$crt" --key="$key"} -w json "$@"; }
url= ca= crt= key=
any "$R"/etc/kubernetes/manifests/etcd.yaml && part etcd-manifest true
if [ -n "$pid" ]; then
  conf=$(settings "$pid" ETCD)
  f=$(setting config-file)
  [ -n "$f" ] && conf=$(sed -n "s/[\\"']//g; s/^ *\\([a-z-]*\\): *\\(.\\)/\\1=\\2/p" "$(within "$pid" "$f")" 2>/dev/null | sed '1!G;h;$!d')
  part etcd-environ head -c 0 "$R/proc/$pid/environ"
  printf 'heartbeat=%s\\nelection=%s\\n' "$(setting heartbeat-interval)" "$(setting election-timeout)" | part etcd-process cat
  urls=$(setting listen-client-urls | tr , '\\n' | sed 's,//0\\.0\\.0\\.0:,//127.0.0.1:,; s,//\\[::\\]:,//127.0.0.1:,')
  url=$({ echo "$urls" | grep -E '//(127\\.|localhost)'; echo "$urls" | grep ^http; echo http://127.0.0.1:2379; } | head -n 1)
  case $url in https:*)
    ca=$(within "$pid" "$(setting trusted-ca-file)") crt=$(within "$pid" "$(setting cert-file)") key=$(within "$pid" "$(setting key-file)")
    case $urls in *//127.0.0.1:*) a=$(setting advertise-client-urls | cut -d, -f1); case $a in https:*) url=$a;; esac;; esac;;
  esac
  if have etcdctl; then
    ctl etcd-status endpoint status
    case $out in *'"leader"'*) ctl etcd-members member list;; esac
  else
    get etcd-status -d '{}' "$url/v3/maintenance/status"
    case $out in *'"leader"'*) get etcd-members -d '{}' "$url/v3/cluster/member/list";; esac
  fi
fi
group=
for p in $(pids locksmithd); do
  conf=$(settings "$p" LOCKSMITHD)
  group=$(setting group) e=$(setting endpoint | cut -d, -f1)
  [ -n "$e" ] && url=$e ca=$(setting etcd-cafile) crt=$(setting etcd-certfile) key=$(setting etcd-keyfile)
  url=\${url:-http://127.0.0.1:2379}
done
if [ -n "$url" ]; then
  k=/coreos.com/updateengine/rebootlock/\${group:+groups/$group/}semaphore
  if have curl; then get lock "$url/v2/keys$k"
  else part lock env ETCDCTL_API=2 etcdctl --no-sync --total-timeout 1s --endpoints "$url" \${ca:+--ca-file "$ca"} \${crt:+--cert-file "$crt" --key-file "$key"} -o json get "$k"
  fi
fi`;

const SILENT = { id: "", term: 0, voters: null } as const;

/** @param isExpected - whether the host has a unit that should run a member */
export function memberOf(look: Look, isExpected: boolean): MemberStatus | null {
  if (!look.has("etcd-process")) {
    return isExpected || look.has("etcd-manifest") ? { ...SILENT, role: "down" } : null;
  }
  const reply = look.json("etcd-status") ?? {};
  const status = isFields(reply.Status) ? reply.Status : reply;
  const header = fieldsOf(status.header);
  const id = hexOf(header, "member_id");
  if (id === "") return { ...SILENT, role: isRefused(look) ? "unknown" : "down" };
  const leader = hexOf(status, "leader");
  const members = listOf(look.json("etcd-members") ?? {}, "members")
    .filter(isFields)
    .map((one) => ({ id: hexOf(one, "ID"), name: textOf(one, "name"), votes: !one.isLearner }))
    .sort((a, b) => (a.id < b.id ? -1 : 1));
  const follows = leader === "" ? "no-leader" : status.isLearner === true ? "learner" : "follower";
  return {
    id,
    role: leader === id ? "leader" : follows,
    term: Number(textOf(status, "raftTerm")),
    voters: members.length === 0 ? null : members.filter(({ votes }) => votes).length,
    cluster: hexOf(header, "cluster_id"),
    version: textOf(status, "version"),
    ...(leader !== "" && { leader }),
    ...(members.length > 0 && { members }),
    ...timeoutsOf(look),
  };
}

const canReadSettings = (look: Look): boolean => look.output("etcd-environ") === "";

/** Whether the member gave no status because of the way it was asked. It is noted as unknown then. */
function isRefused(look: Look): boolean {
  const output = look.output("etcd-status");
  const reasons: readonly (readonly [applies: boolean, reason: string])[] = [
    [
      /not found|No such file/i.test(output) && /curl/.test(output),
      "needs etcdctl or curl on the host",
    ],
    [!canReadSettings(look), "needs root"],
    [
      /certificate|private key|x509|tls: /.test(output),
      "its certificate is not accepted as a client's",
    ],
    [/user name|permission denied|invalid auth/i.test(output), "needs a login"],
    [look.text("etcd-status") !== "", "it has no v3 API"],
  ];
  const reason = reasons.find(([applies]) => applies)?.[1];
  if (reason !== undefined) look.unknown.push(`etcd: ${reason}`);
  return reason !== undefined;
}

/** The settings in milliseconds, or etcd's defaults if the process has none. */
function timeoutsOf(look: Look): Pick<MemberStatus, "heartbeat" | "election"> {
  if (!canReadSettings(look)) return {};
  const settings = look.settings("etcd-process");
  const read = (key: string, usual: number) =>
    (Number.parseInt(settings.get(key) ?? "", 10) || usual) * MILLISECOND;
  return { heartbeat: read("heartbeat", 100), election: read("election", 1_000) };
}

function hexOf(fields: Fields, key: string): string {
  const decimal = textOf(fields, key);
  return /^[1-9]\d*$/.test(decimal) ? BigInt(decimal).toString(16).padStart(16, "0") : "";
}

/** locksmith's lock; null if there is none, or it could not be read. */
export function lockOf(look: Look): LockStatus | null {
  const node = fieldsOf(look.json("lock")?.node);
  try {
    const value = fieldsOf(JSON.parse(textOf(node, "value")));
    return {
      kind: "locksmith",
      group: /\/groups\/(.*)\//.exec(textOf(node, "key"))?.[1] ?? "",
      max: numberOf(value, "max", 1),
      holders: textsOf(value, "holders"),
      revision: numberOf(node, "modifiedIndex"),
    };
  } catch {
    return null;
  }
}
