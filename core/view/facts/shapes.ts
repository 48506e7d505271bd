import {
  type Fields,
  fieldsOf,
  flagOf as flag,
  listOf as list,
  numberOf as number,
  textOf as text,
  textsOf as texts,
} from "../fields.js";
import type { FieldOf, MachineFactKind } from "./row.js";
import type { LoggedKind } from "./table.js";

/** Reads one field, whatever a log has in its place. */
export type FieldReader = (data: Fields, field: string) => unknown;

const object = (data: Fields, field: string): Fields => fieldsOf(data[field]);

/** For a number whose absence doesn't mean 0. */
function optionalNumber(data: Fields, field: string): number | null {
  const value = data[field];
  return typeof value === "number" && Number.isFinite(value) ? value : null;
}

/** Fields that the simulator, recordings and imported logs add to the facts of machines. */
interface Added {
  "cluster.quorum": "election" | "leader" | "since";
  "etcd.certificate-refused": "expiredAt";
  "etcd.member-added": "initial";
  "etcd.role": "was";
  "etcd.started": "electionTimeoutMs" | "forced" | "heartbeatMs" | "quotaBytes" | "running";
  "fleet.unit-state": "expired";
  "host.up": "rebooted";
  "lock.waiting": "holder";
  "systemd.unit": "signal";
}

/** Where a machine writes a kind, the compiler checks the names of the fields against its type. */
type Shapes = {
  readonly [Kind in LoggedKind]?: Kind extends MachineFactKind
    ? { readonly [Field in FieldOf<Kind> | Added[Kind & keyof Added]]?: FieldReader }
    : Readonly<Record<string, FieldReader>>;
};

/** The fields that readers of logs use, by kind. A reader that needs another one adds it here. */
export const SHAPES = {
  "balancer.fails": { backend: text },
  "bottlerocket.decision": { rule: text, version: text },
  "bottlerocket.failed": { error: text },
  "brupop.step": { step: text },
  "client.invoked": { call: number, member: text },
  "client.returned": { call: number },
  "client.watch-told": { told: object },
  "cloudinit.waiting": { unit: text },
  "cluster.leader": {
    cluster: text,
    is: text,
    leader: text,
    members: texts,
    since: optionalNumber,
  },
  "cluster.quorum": {
    cluster: text,
    election: flag,
    is: text,
    leader: text,
    members: texts,
    since: optionalNumber,
  },
  "container.exited": { code: number, unit: text },
  "container.refused": { reason: text, unit: text },
  "criu.failed": { reason: text, step: text, unit: text, version: text },
  "criu.restored": { paused: number, unit: text },
  "discovery.failed": { error: text },
  "discovery.waiting": { missing: number },
  "drain.blocked": { budget: flag, pod: text },
  "etcd.alarm": { alarm: text, raised: flag },
  "etcd.certificate-refused": {
    address: text,
    expiredAt: text,
    isOwn: flag,
    peer: text,
    problem: text,
  },
  "etcd.cluster-mismatch": { cluster: text, own: text },
  "etcd.failed": { error: text, failure: text },
  "etcd.heartbeat-late": { by: number },
  "etcd.lease-expired": { keyCount: number, keys: texts, lease: text, ttl: number },
  "etcd.member-added": { initial: flag, learner: flag, member: text, peerUrls: texts },
  "etcd.member-promoted": { member: text },
  "etcd.member-removed": { member: text },
  "etcd.peer-reached": { peer: text },
  "etcd.peer-unreachable": { how: text },
  "etcd.role": { lead: text, role: text, term: optionalNumber, was: text },
  "etcd.slow-sync": { took: number },
  "etcd.started": {
    cluster: text,
    electionTimeoutMs: number,
    forced: flag,
    heartbeatMs: number,
    member: text,
    quotaBytes: number,
    running: flag,
  },
  "etcd.stopped": { panic: flag, reason: text },
  "expectation.failed": { expectation: text, found: text },
  "fault.begin": { fault: object, id: text },
  "fault.end": { id: text },
  "flannel.leased": { subnet: text },
  "flannel.no-subnet": { reason: text },
  "flannel.renew-failed": { subnet: text },
  "fleet.engine-leader": { machine: text },
  "fleet.engine-lost": { machine: text },
  "fleet.scheduled": { machine: text, reason: text, unit: text },
  "fleet.task": { reason: text, task: text, unit: text },
  "fleet.task-failed": { error: text, unit: text },
  "fleet.unit-state": { active: text, expired: flag, sub: text, unit: text },
  "fleet.unscheduled": { machine: text, reason: text, unit: text },
  "fleetlock.granted": { group: text, host: text },
  "fleetlock.released": { host: text },
  "host.cloud-config": { detail: text, result: text },
  "host.daemon-threw": { message: text, program: text },
  "host.data-damaged": { message: text, unit: text },
  "host.defect": { defect: text, unit: text },
  "host.disk-error": { program: text },
  "host.disk-full": { program: text },
  "host.down": { reason: text },
  "host.ignition": { detail: text, result: text },
  "host.last-words": { message: text, unit: text },
  "host.not-modelled": { instead: text, program: text, unit: text },
  "host.out-of-memory": { limit: flag, victim: text },
  "host.packages-updated": { packages: texts, restarts: texts },
  "host.powering-off": { reason: text },
  "host.rebooting": { method: text, reason: text },
  "host.settings-rejected": { message: text, program: text, unit: text },
  "host.setup-lost": { name: text },
  "host.setup-restored": { name: text },
  "host.slot-chosen": { version: text },
  "host.systemctl": { by: text, unit: text, verb: text },
  "host.unit-hung": { unit: text },
  "host.up": { boot: optionalNumber, rebooted: flag, slot: text, uptime: number, version: text },
  "image.pull-cancelled": { image: text },
  "image.pull-failed": { image: text, reason: text },
  "invariant.violated": { detail: text, hosts: texts, invariant: text },
  "lock.acquired": { holder: text },
  "lock.released": { holder: text },
  "lock.semaphore": { holders: texts, max: optionalNumber },
  "lock.waiting": { delay: number, holder: text, reason: text },
  "locksmith.state": { state: text },
  "log.ended": { complaint: number, file: text },
  "log.problem": { cause: text, isHint: flag, program: text, unit: text },
  "node.condition": { condition: text },
  "operator.action": {
    cloudConfig: text,
    content: text,
    do: text,
    enabled: flag,
    host: text,
    hosts: texts,
    keepsFlag: flag,
    keepsSlot: flag,
    overlap: number,
    package: text,
    unit: text,
    units: texts,
    verb: text,
  },
  "operator.done": { result: text, what: text },
  "operator.restored": {
    age: number,
    hosts: texts,
    lostRevisions: number,
    lostV2Keys: number,
    source: text,
  },
  "outside.packet": { packet: object },
  "program.ended": { error: text, reason: text },
  "program.interrupted": { method: text, phase: text },
  "program.read": { member: text, revision: number },
  "program.request": { method: text, path: text },
  "program.said": { value: text, what: text },
  "program.watching": { from: number, member: text },
  "program.wrote": { lease: text },
  "quiet.prevented": { reason: text, since: number },
  "raft.became-candidate": { term: number },
  "raft.became-leader": { term: number },
  "raft.configuration-switched": { config: object },
  "raft.started": { lastIndex: number, term: number },
  "raft.vote-cast": {
    candidateIndex: number,
    candidateTerm: number,
    from: text,
    lastIndex: number,
    lastTerm: number,
    request: text,
    term: number,
  },
  "raft.vote-received": { from: text, granted: flag, response: text, term: number },
  "request.failed": { code: text, error: text, times: optionalNumber, took: number },
  "request.repeated": {
    code: text,
    error: text,
    since: number,
    times: optionalNumber,
    until: number,
  },
  "rollout.booted": { host: text },
  "rollout.ended": { hosts: text, outcome: text, version: text },
  "rollout.failed": { host: text },
  "rollout.returned": { host: text },
  "rollout.started": { hosts: text, version: text },
  "rollout.steered": { action: text, author: text, version: text },
  "rollout.step": { host: text },
  "server.host": { alias: text },
  "server.reboot-refused": { reason: text },
  "server.rollout": {
    author: text,
    event: text,
    group: text,
    reason: text,
    rollout: number,
    version: text,
  },
  "server.update-failed": { code: number, version: text },
  "service.channel": { version: text },
  "service.denied": { earliest: optionalNumber, reason: text },
  "service.granted": { version: text },
  "service.instance": { status: text, version: text },
  "service.rollout": { rollout: text },
  "status.gap": { since: number },
  "status.seen": { status: object },
  "systemd.cycle-broken": { cycle: texts },
  "systemd.job": { job: text, result: text, unit: text },
  "systemd.unit": { active: text, load: text, result: text, signal: text, sub: text, unit: text },
  "update.checked": { result: text },
  "update.failed": { code: text, message: text },
  "update.marked-good": { slot: text },
  "update.slots": { running: text, slots: list },
  "update.status": { status: text, version: text },
  "users.error": { balancer: text },
  "users.served": { balancer: text },
  "zincati.abandoned": { version: text },
  "zincati.state": { state: text, version: text },
  "zincati.waiting": { deadEnd: text, rule: text },
} satisfies Shapes;
