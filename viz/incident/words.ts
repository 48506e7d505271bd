import {
  describe,
  type Fields,
  fieldsOf,
  formatDuration,
  GONE,
  listOf,
  numberOf,
  printable,
  textOf,
  textsOf,
  UNREACHABLE,
} from "../../core/view/index.js";
import type { Timeline } from "../timeline/index.js";
import type { LoggedFact } from "./facts.js";

/** Names before the others are only counted. */
const NAMES_MAX = 3;

/** `a`, `a and b`, `a, b and c`, `core-1 to core-5`, or `a, b and 4 more`. */
export function listNames(names: readonly string[]): string {
  if (names.length > 2 && isRow(names))
    return `${printable(names[0] ?? "")} to ${printable(names.at(-1) ?? "")}`;
  const shown = names.length > NAMES_MAX + 1 ? names.slice(0, NAMES_MAX - 1) : names;
  const rest = names.length - shown.length;
  const items = [...shown.map(printable), ...(rest > 0 ? [`${rest} more`] : [])];
  const last = items.pop() ?? "";
  return items.length === 0 ? last : `${items.join(", ")} and ${last}`;
}

/** Makes a predicate about one host one about several: `was down` becomes `were down`. */
export function pluralOf(predicate: string): string {
  return predicate
    .replace(/^(?:after it |it )?(was|has|runs)\b/, (all, verb: string) => {
      return `${all.startsWith("after") ? "after they " : ""}${VERBS[verb] ?? verb}`;
    })
    .replace(/\bafter it /, "after they ")
    .replace(/\bhas not\b/g, "have not")
    .replace(/^still runs\b/, "still run")
    .replace(/\bits\b/g, "their");
}

const VERBS: Readonly<Record<string, string>> = { was: "were", has: "have", runs: "run" };

/** Whether names differ only in a number, which grows by one. */
function isRow(names: readonly string[]): boolean {
  const parts = names.map((name) => /^(.*?)(\d+)(\D*)$/.exec(name));
  const [first] = parts;
  return parts.every((part, i) => {
    if (part === null || first === null || first === undefined) return false;
    return part[1] === first[1] && part[3] === first[3] && Number(part[2]) === Number(first[2]) + i;
  });
}

/** What happened, as a sentence in the past tense. */
export function phraseOf(timeline: Timeline, fact: LoggedFact): string {
  const { kind, host, data } = fact;
  const text = (name: string) => printable(timeline.names.ofMachine(textOf(data, name)));
  switch (kind) {
    case "operator.action":
      return actionPhrase(timeline, data);
    case "fault.begin":
      return faultPhrase(timeline, fieldsOf(data.fault));
    case "host.down":
      return `${host} ${DOWN[text("reason")] ?? `went down (${text("reason")})`}`;
    case "host.rebooting":
      return `${host} began to reboot: ${text("reason")}`;
    case "host.up":
      return `${host} booted ${text("version")}`;
    case "host.defect":
      return `${text("unit")} on ${host} ${DEFECTS[text("defect")] ?? `suffered from its release (${text("defect")})`}`;
    case "lock.acquired":
      return `${text("holder")} took the reboot lock`;
    case "lock.released":
      return `${text("holder")} released the reboot lock`;
    case "lock.semaphore":
      return semaphorePhrase(timeline, data);
    case "lock.waiting":
      return `${host} could not reboot: ${text("reason")}`;
    case "cluster.quorum":
      return `etcd ${text("is") === "lost" ? "lost" : "regained"} its quorum`;
    case "cluster.leader":
      return `etcd ${text("is") === "lost" ? "lost" : "regained"} its leader`;
    case "etcd.stopped":
      return `etcd stopped on ${host} (${text("reason")})`;
    case "etcd.started":
      return `etcd started on ${host}`;
    case "fleet.presence-lost":
      return `fleet on ${host} could not renew its registration in etcd`;
    case "fleet.scheduled":
      return `fleet placed ${text("unit")} on ${text("machine")}`;
    case "fleet.unscheduled":
      return /went away/.test(text("reason"))
        ? `fleet gave the units of ${text("machine")} to other machines, because it was gone`
        : `fleet took ${text("unit")} from ${text("machine")}: ${timeline.names.inText(text("reason"))}`;
    case "fleet.task-failed":
      return `fleet on ${host} could not start ${text("unit")}: ${text("error")}`;
    case "systemd.unit":
      return unitPhrase(host, data);
    case "service.channel":
      return `${text("version")} was published to the channel ${text("channel")}`;
    case "service.granted":
      return `${text("host")} was granted ${text("version")}`;
    case "users.error":
      return `requests of users began to fail (${text("status")})`;
    case "container.refused":
      return `${host} refused the container ${text("name")} of ${text("unit")}: ${text("reason")}`;
    case "image.pull-failed":
      return `${host} could not pull ${text("image")}: ${text("reason")}`;
    case "fleet.unloaded-all":
      return `fleet on ${host} found its registration in etcd gone, and stopped all its units`;
    case "fleet.task":
      return `fleet on ${host}: ${text("task")} ${text("unit")} (${text("reason")})`;
    case "docker.down":
      return `docker stopped on ${host}`;
    case "flannel.renew-failed":
      return `${host} could not renew its lease of ${text("subnet")}`;
    case "flannel.leased":
      return `${host} leased ${text("subnet")}`;
    case "image.pull-cancelled":
      return `${host} gave up pulling ${text("image")}`;
    case "invariant.violated":
      return `the invariant ${text("invariant")} was violated`;
    default: {
      const sentence = timeline.plugins.sentence(kind, host, data, timeline.names);
      if (sentence !== null) return sentence;
      const about = describe(kind, data, timeline.names);
      return `${host === "" ? "" : `${host}: `}${kind} ${about}`.trim();
    }
  }
}

/** What a defect of a release does to a unit. */
const DEFECTS: Readonly<Record<string, string>> = {
  "crash-peers": "sent what makes other members crash",
  poisoned: "crashed because of what another member sent",
  crash: "crashed because of a defect in its release",
  exit: "ended because of a defect in its release",
};

const DOWN: Readonly<Record<string, string>> = {
  "power-loss": "lost power",
  "power-off": "was switched off",
  reboot: "rebooted",
  panic: "panicked",
  "no-bootable-slot": "found no OS slot that boots",
  "broken-image": "could not boot the image in its OS slot",
  [UNREACHABLE]: "could not be reached any more",
  [GONE]: "no longer renewed its registration in etcd",
};

function semaphorePhrase({ names }: Timeline, data: Fields): string {
  const holders = textsOf(data, "holders").map((holder) => names.ofMachine(holder));
  const max = numberOf(data, "max", 1);
  if (holders.length === 0) return "nobody held the reboot lock any more";
  return `${listNames(holders)} held the reboot lock${max > 1 ? `, which ${max} hosts may hold` : ""}`;
}

function unitPhrase(host: string, data: Fields): string {
  const unit = printable(textOf(data, "unit"));
  const result = printable(textOf(data, "result"));
  switch (textOf(data, "active")) {
    case "failed":
      return `${unit} failed on ${host} (${result})`;
    case "active":
      return `${unit} ran on ${host}`;
    case "inactive":
    case "deactivating":
      return `${unit} stopped on ${host}`;
    default:
      return textOf(data, "sub") === "auto-restart"
        ? `${unit} failed on ${host} (${result}), and systemd restarts it`
        : `${unit} was starting on ${host}`;
  }
}

function actionPhrase(timeline: Timeline, data: Fields): string {
  const text = (name: string) => printable(textOf(data, name));
  const hosts = listNames(textsOf(data, "hosts"));
  const units = listNames(textsOf(data, "units"));
  const action = text("do");
  switch (action) {
    case "publish":
      return `an operator published ${text("version")} to the channel ${text("channel")}`;
    case "attempt-update":
      return `an operator made ${hosts} look for updates`;
    case "replace-host":
      return `an operator replaced ${text("host")} with ${text("by")}`;
    case "terminate":
      return `an operator removed ${hosts} for good`;
    case "power-off":
      return `an operator cut the power of ${hosts}`;
    case "power-on":
      return `an operator switched ${hosts} on`;
    case "reboot":
      return `an operator rebooted ${hosts}`;
    case "rollback":
      return `an operator booted the other OS slot of ${hosts}`;
    case "add-host":
      return `an operator added ${hosts}`;
    case "lock":
      return `an operator took the reboot lock for ${text("host")}`;
    case "unlock":
      return `an operator released the reboot lock of ${text("host")}`;
    case "set-max":
      return `an operator let ${text("max")} hosts reboot at a time`;
    case "systemctl":
      return `an operator ran \`systemctl ${text("verb")} ${text("unit")}\` on ${hosts}`;
    case "member-add":
    case "member-remove": {
      const verb = action === "member-add" ? "added" : "removed";
      return `an operator ${verb} the etcd member of ${text("host")}`;
    }
    case "move-leader":
      return `an operator handed etcd's lead to ${text("to")}`;
    case "partition":
      return `an operator's change of the network: ${cutOff(timeline, data)}`;
    case "etcd-set":
      return `an operator set the etcd key ${text("key")} to ${text("value")}`;
    case "etcd-delete":
      return `an operator deleted the etcd key ${text("key")}`;
    case "heal":
      return "an operator restored the network";
    case "set-policy":
      return "an operator changed the policy of the update service";
    case "mark":
      return text("label");
    default: {
      const fleetctl = /^fleet-(\w+)$/.exec(action);
      if (fleetctl !== null && units !== "")
        return `an operator ran \`fleetctl ${fleetctl[1]}\` for ${units}`;
      return `an operator did: ${describe("operator.action", data, timeline.names)}`;
    }
  }
}

/** What a fault did, as a sentence in the past tense. */
export function faultPhrase(timeline: Timeline, fault: Fields): string {
  const host = nodeNames(timeline, fault, "host")[0] ?? "a host";
  switch (textOf(fault, "kind")) {
    case "crash":
      return `${host} lost power`;
    case "partition":
      return `${cutOff(timeline, fault)}`;
    case "link":
      return `the network between ${sides(timeline, fault)} ${linkPhrase(fault)}`;
    case "kill-process":
      return `${printable(textOf(fault, "unit"))} was killed on ${host}`;
    case "pause":
      return `${host} stopped executing`;
    case "clock-step":
      return `the clock of ${host} jumped by ${formatDuration(Math.abs(numberOf(fault, "by")))}`;
    case "clock-drift":
      return `the clock of ${host} ran ${numberOf(fault, "ppm") < 0 ? "slow" : "fast"}`;
    case "slow-disk":
      return `the disk of ${host} became slow`;
    case "member-change":
      return `the etcd member of ${host} was replaced`;
    case "damaged-log":
      return `the etcd log of ${host} was damaged`;
    case "update-down":
      return "the update service was down";
    case "discovery-down":
      return "the discovery service was down";
    case "registry-down":
      return "the image registry was down";
    default:
      return `the fault ${printable(textOf(fault, "kind"))} began`;
  }
}

const PPM = 1_000_000;

function linkPhrase(fault: Fields): string {
  const loss = numberOf(fault, "lossPpm");
  if (loss >= PPM) return "was cut";
  if (loss > 0) return `lost ${Math.round((loss / PPM) * 100)} % of its packets`;
  return "became slow";
}

function cutOff(timeline: Timeline, data: Fields): string {
  const [from, to] = [nodeNames(timeline, data, "from"), nodeNames(timeline, data, "to")];
  return `${listNames(from)} ${from.length === 1 ? "was" : "were"} cut off from ${listNames(to)}`;
}

function sides(timeline: Timeline, data: Fields): string {
  const [from, to] = [nodeNames(timeline, data, "from"), nodeNames(timeline, data, "to")];
  return `${listNames(from)} and ${listNames(to)}`;
}

/** Names of hosts that a field has as node numbers or as names. */
export function nodeNames({ names }: Timeline, data: Fields, field: string): string[] {
  const value = data[field];
  const nodes = Array.isArray(value) ? listOf(data, field) : [value];
  return nodes.flatMap((node) => {
    if (typeof node === "number") return [names.ofNode(node)];
    return typeof node === "string" && node !== "" ? [node] : [];
  });
}
