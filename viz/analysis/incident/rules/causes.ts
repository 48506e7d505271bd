import { quoteWord } from "../../../../core/models/shell/index.js";

/** A kind of root cause. */
interface Cause {
  /**
   * What the operator does next. It destroys nothing. HOST stands for the hosts of the cause, UNIT for its unit, and PEERS for the other
   * members of etcd, if they can make a quorum. Of `{a|b}`, the first is taken whose words are all known. An unknown HOST is left out
   * with its "on" or "of".
   */
  readonly next: string;
  /** After `next`, the failed unit has to be started again. */
  readonly restarts?: true;
  /** A step that deletes data or members. It replaces `next` only if the cause was seen, its hosts are named, and a quorum remains without them. */
  readonly destructive?: string;
  /** The causes that a class stands for. */
  readonly oneOf?: readonly string[];
  /** Ordinary work, which does harm only together with a fault. */
  readonly isRoutine?: true;
}

const RESTART = "{`systemctl reset-failed UNIT; systemctl start UNIT`|start what has failed}";
const KEEP = "keep a copy of the data of HOST";
const REJOIN = "`etcdctl member remove`, empty its data directory, `etcdctl member add`";
const RECOVER =
  "{see whether PEERS have a quorum; if there are none, or too few, |}restore a snapshot";

/** All kinds of root causes. */
export const CAUSES: Readonly<Record<string, Cause>> = {
  none: { next: "" },
  unknown: { next: "" },

  // Classes, for evidence that shows no more than this.
  "member-down": {
    next: "start etcd on HOST, and look in its journal for why it ended",
    oneOf: ["a kill", "a crash", "a stop"],
  },
  "node-down": {
    next: "look in the logs of the kernel and the supervisor on HOST for why the process ended",
    oneOf: ["a kill", "a crash", "a stop", "the loss of the host"],
  },
  "node-silent": {
    next: "see whether the process on HOST ran at that time, and check its network",
    oneOf: ["a frozen process", "a kill", "the loss of the host or of its network"],
  },
  "member-stalled": {
    next: "{check HOST|look} for a frozen process, swapping and a slow disk",
    oneOf: ["a frozen process", "swapping", "a slow disk"],
  },
  network: {
    next: "check routes and firewalls between {HOST and the other members|the hosts}",
    oneOf: ["a firewall", "a lost route", "packet loss"],
  },

  // Ordinary work.
  "rolling-restart": { next: "", isRoutine: true },
  "member-replaced": { next: "", isRoutine: true },
  "snapshot-catch-up": { next: "", isRoutine: true },
  "reboot-by-update": {
    next: "let a reboot lock and a health check decide when hosts reboot",
    isRoutine: true,
  },
  "reboot-by-operator": {
    next: "reboot one host at a time, and wait until it is healthy",
    isRoutine: true,
  },
  "reboot-by-daemon": {
    next: "check what makes the daemon on HOST ask for a reboot",
    isRoutine: true,
  },

  "reboot-loop": {
    next: "stop the unit on HOST from rebooting in each boot, for example with a condition on a file that it leaves under /var",
  },
  "operator-action": { next: "undo the action, and rehearse it before the next time" },

  // Members of etcd.
  "member-killed": { next: "find out what killed etcd on HOST, and start it if it is still down" },
  "majority-down": { next: "start etcd on HOST; restore a snapshot only if their data is lost" },
  "all-down": { next: "start all members with their data; they need each other to become ready" },
  "member-frozen": { next: "{check HOST|look} for a paused VM, SIGSTOP, swapping or a CPU limit" },
  "rolling-restart-too-fast": {
    next: "wait for `etcdctl endpoint health --cluster` before the next member restarts",
  },
  "member-added-not-started": {
    next: "start the new member, or remove it; add the next one as a learner",
  },
  "member-not-removed": {
    next: "remove the member of a host before you retire the host",
    destructive: "remove the member of HOST with `etcdctl member remove`",
  },
  "removed-member-restarted": {
    next: `${KEEP}, leave its etcd stopped, and check \`etcdctl member list\` on another member`,
    destructive: "empty the data directory of HOST, then `etcdctl member add`",
  },
  "data-dir-wiped": {
    next: `check that the data directory of HOST is mounted; if it is lost, ${RECOVER}`,
    destructive: `unless its data is only not mounted, let HOST join as a new member: ${REJOIN}`,
  },
  "data-corrupt": {
    next: `${KEEP}, and ${RECOVER}`,
    destructive: `${KEEP}, then let it join as a new member: ${REJOIN}`,
  },
  "data-dir-locked": {
    next: "find the process that holds the data directory on HOST with `fuser`",
  },
  "cluster-id-mismatch": {
    next: "compare cluster IDs and revisions with `etcdctl endpoint status -w json`, and keep a copy of the data of each side",
    destructive: `${KEEP}, then let it join as a new member: ${REJOIN}`,
  },
  "force-new-cluster": {
    next: "take the flag that forces a new cluster out of the settings of HOST, and keep a copy of the data of every member: each side may have writes that the other lacks",
  },
  "backup-restored": {
    next: "repeat the writes since the backup, and restart all clients that watch or cache",
  },
  "etcd-downgraded": {
    next: "install the newer etcd on HOST again, or run `etcdctl downgrade enable` before going back",
  },
  "quota-exceeded": {
    next: "`etcdctl compact`, `etcdctl defrag --cluster`, then `etcdctl alarm disarm`",
  },
  "discovery-failed": { next: "use a new discovery token whose size is the number of members" },
  "etcd-timeout": { next: "check the health of etcd and the latency of its disks" },
  "client-stopped": { next: "check the client that held the lease" },

  // The network.
  "member-isolated": {
    next: "restore the network of HOST; --pre-vote keeps its return from deposing the leader",
  },
  partition: { next: "restore the network that connects {HOST to the other members|the members}" },
  "partial-partition": { next: "restore the link {between HOST|between the members} (port 2380)" },
  "one-way-block": { next: "check the firewall of HOST in both directions (port 2380)" },
  "packet-loss": { next: "check the link of HOST for loss and delay" },
  "member-down-and-member-isolated": {
    next: "start the stopped member or restore the network; either brings the quorum back",
  },
  "address-changed": { next: "give {HOST|the member} its old address, or `etcdctl member update`" },
  "boot-setup-lost": {
    next: "reboot{ HOST|}, and set up again what is lost{ at each start of UNIT|}",
  },
  "port-in-use": { next: "find the process that has the port on HOST with `ss -ltnp`" },
  "tls-expired": {
    next: "renew the {certificate of HOST|expired certificate}, and restart what uses it",
  },
  "tls-wrong-certificate": {
    next: "give {HOST|the refused side} a certificate for its address, from the cluster's CA",
  },
  "tls-mismatch": { next: "use TLS on both ends or on neither: compare the URLs on HOST" },
  "dns-failure": { next: "check the DNS record and the resolver on HOST with `getent hosts`" },
  "service-unreachable": { next: "check the service, and the route to it" },

  // Hosts.
  "power-loss": { next: "check the power of HOST" },
  "switched-off": { next: "switch {HOST|it} on, or replace what ran there" },
  "unclean-reboot": { next: "look for a power cut, reset or panic on the console or BMC of HOST" },
  fenced: { next: "look in the logs of the cluster manager for why it fenced {HOST|the host}" },
  "kernel-panic": {
    next: "save the trace from the console or pstore of HOST, and boot the previous release",
  },
  "host-frozen": { next: "{check HOST|look} for a paused VM or swapping" },
  "disk-full": { next: "free space on HOST", restarts: true },
  "disk-error": { next: "check `dmesg` and SMART on HOST, and replace the disk" },
  "disk-pressure": { next: "free space on HOST, for example by removing unused images" },
  "slow-disk": { next: "check the disk of HOST with `iostat -x`; give etcd a disk of its own" },
  "clock-skew": { next: "check time synchronisation on HOST with `timedatectl`" },
  "oom-kill": { next: "raise the memory limit on HOST, or find what uses the memory" },
  "out-of-memory": { next: "find what uses the memory on HOST, or add memory" },
  "memory-limit": { next: "check the limits on memory and address space on HOST (`ulimit -a`)" },
  "file-limit": { next: "raise LimitNOFILE= on HOST, or find what keeps the files open" },
  "inotify-limit": { next: "raise fs.inotify.max_user_watches and max_user_instances on HOST" },
  "resource-limit": { next: "compare the limits on HOST (`ulimit -a`) with what is in use" },
  "permission-denied": { next: "grant the access that the error names, or correct the owner" },
  "kernel-feature-missing": {
    next: "boot{ HOST|} with the kernel option or module that is missing",
  },

  // Units and containers.
  "process-killed": {
    next: "find out what killed {UNIT|it}; with Restart=always systemd starts it again",
  },
  "process-failed": {
    next: "read {`journalctl -u UNIT`|its log} on HOST, fix the error",
    restarts: true,
  },
  "bad-configuration": { next: "correct the setting on HOST", restarts: true },
  "ignition-failed": {
    next: "correct the Butane config of HOST or its source, and install the host again",
  },
  "dependency-failed": {
    next: "repair the unit that is required, then start {UNIT|the other one} on HOST",
  },
  "ordering-cycle": {
    next: "remove one After= or Before= of the cycle; `systemd-analyze verify` shows it",
  },
  "process-hung": {
    next: "restart {UNIT|it} on HOST; WatchdogSec= or a health check of its port would notice it",
  },
  "start-timeout": { next: "find what {UNIT|it} waits for on HOST, or raise TimeoutStartSec=" },
  "watchdog-timeout": { next: "find out why {UNIT|it} hung on HOST, or raise WatchdogSec=" },
  "stopped-from-outside": { next: "start {UNIT|it} on HOST if it should run" },
  "stopped-by-unit": { next: "correct the command that stops {UNIT|it} on HOST, and start it" },
  "container-runtime-hung": { next: "restart the container runtime on HOST" },
  "container-name-in-use": {
    next: "remove the old container in ExecStartPre=-/usr/bin/docker rm -f",
  },
  "image-pull-failed": {
    next: "check the name of the image, and {that HOST reaches|the route to} the registry",
  },
  unschedulable: { next: "add a machine that meets the unit's [X-Fleet] section, or relax it" },

  // Updates.
  "bad-release": { next: "stop the rollout, and boot the previous release on HOST" },
  "release-skipped": {
    next: "make the skipped release a floor, and boot the previous release on HOST",
  },
  "update-not-cancelled": {
    next: "withdraw the release, and run `cgpt prioritize` for the running slot after -reset_status",
  },
  "dump-failed": { next: "give the unit a TimeoutStopSec= that is longer than its dump" },
  "restore-failed": {
    next: "try a restore on each release before its rollout, and start the unit afresh if it fails",
  },
  "paused-beyond-lease": {
    next: "let the program ask etcd before it acts again; its own timers do not notice the pause",
  },
  "kernel-not-tried": {
    next: "choose the previous release in the boot menu of HOST; reboot fully when the kernel changes",
  },
  "package-update": {
    next: "{keep package updates from restarting UNIT, or roll them out host by host|roll package updates out host by host, in place of a timer on each}",
  },
  "rollout-policy": { next: "change the rollout's policy if the hosts should not wait" },
  "rollout-blocked": {
    next: "repair what holds up {HOST|the rollout}, then run the same rollout again",
  },
  "rollout-interrupted": { next: "run the same rollout again" },
  "update-step-failed": { next: "read the updater's log on HOST, then roll out with --retry" },
  "wrong-image": { next: "check that --image has the version of --to" },
  "boot-partition-full": {
    next: "free space in /boot on HOST, for example with `rpm-ostree cleanup -r`",
  },
  "drain-blocked": { next: "find the budget that allows no disruption with `kubectl get pdb -A`" },
  "lock-service-unreachable": {
    next: "check {that HOST reaches|the route to} the service that keeps the reboot lock",
  },
  "reboot-blocked": { next: "remove what blocks the reboot of HOST, or reboot it by hand" },
  "reboot-lock-held": { next: "check that the holder is healthy before you release its lock" },
  "stale-reboot-lock": { next: "release the lock of the host that is gone" },
  "reboots-not-coordinated": {
    next: "use one reboot lock with one holder, released only by a healthy host",
  },
  "update-download-failed": {
    next: "check {that HOST reaches|the route to} the server of the update",
  },
  "update-engine-not-running": { next: "unmask and start the update agent on HOST" },
  "update-finalize-failed": {
    next: "read the updater's log on HOST, also at the end of the boot before",
  },
  "update-server-error": {
    next: "check the update server, and the URL and group {that HOST uses|in use}",
  },
  "update-signature-invalid": {
    next: "check that the update is signed with a {key that HOST trusts|trusted key}",
  },
};

const causeNamed = (kind: string): Cause | undefined =>
  Object.hasOwn(CAUSES, kind) ? CAUSES[kind] : undefined;

export const isRoutine = (kind: string): boolean => causeNamed(kind)?.isRoutine === true;

/** The causes that a class stands for; undefined if the kind is no class. */
export const candidatesOf = (kind: string): readonly string[] | undefined =>
  causeNamed(kind)?.oneOf;

/** Whether the advice on a cause has the command that starts its unit again. */
export const advisesRestart = (cause: {
  kind: string;
  unit?: string;
  restarts?: boolean;
}): boolean => cause.restarts ?? Boolean(cause.unit && causeNamed(cause.kind)?.restarts);

/** What is known of a cause when advice is given. */
export interface Situation {
  /** In words; "" if they are not known. */
  readonly hosts: string;
  readonly unit: string;
  readonly isSeen: boolean;
  /** Whether etcd has a quorum without these hosts. `impossible`: the other members are too few. */
  quorum(): "remains" | "unknown" | "impossible";
}

/** The operator's next step for a kind of cause; "" if there is none. `instead` replaces the usual step. */
export function nextStep(
  kind: string,
  { hosts, unit, isSeen, quorum }: Situation,
  instead: string | null = null,
): string {
  const { next = "", destructive, restarts } = causeNamed(kind) ?? {};
  const left = destructive === undefined ? "unknown" : quorum();
  const step = destructive && isSeen && hosts !== "" && left === "remains" ? destructive : next;
  const peers = left === "impossible" ? "" : "the other members";
  const words: Readonly<Record<string, string>> = { HOST: hosts, UNIT: unit, PEERS: peers };
  const isKnown = (text: string): boolean => (text.match(WORDS) ?? []).every((word) => words[word]);
  const inCommand = (word: string): string => quoteWord(words[word] ?? "");
  return (instead ?? (restarts ? `${step}, then ${RESTART}` : step))
    .replace(/\{(.*?)\}/g, (_, choices: string) => choices.split("|").find(isKnown) ?? "")
    .replace(/ o[nf] HOST/g, (phrase) => (hosts === "" ? "" : phrase))
    .replace(COMMAND_OR_WORD, (text) => words[text] ?? text.replace(WORDS, inCommand));
}

const WORDS = /HOST|UNIT|PEERS/g;
const COMMAND_OR_WORD = new RegExp(`\`.*?\`|${WORDS.source}`, "g");
