import { nearest } from "../../sim/scenario/index.js";

/** An entry of a scenario's `timeline`, without its time. */
export interface TimelineAction {
  readonly do: string;
  readonly [key: string]: unknown;
}

/** How an action is written, and its entry in a timeline; null if the words don't fit. */
interface Verb {
  readonly usage: string;
  readonly read: (words: readonly string[]) => TimelineAction | null;
}

const some = <T extends object>(
  list: readonly string[],
  action: (list: readonly string[]) => T,
): T | null => (list.length === 0 ? null : action(list));

const one = <T extends object>(list: readonly string[], action: (word: string) => T): T | null => {
  const [word, ...more] = list;
  return word === undefined || more.length > 0 ? null : action(word);
};

/** Splits words at a preposition: `web.service on host-1`. */
function partedAt(
  words: readonly string[],
  preposition: string,
): [readonly string[], readonly string[]] {
  const at = words.indexOf(preposition);
  return at < 0 ? [words, []] : [words.slice(0, at), words.slice(at + 1)];
}

const fleet = (command: string): Verb => ({
  usage: `${command} UNIT…`,
  read: (words) => some(words, (units) => ({ do: `fleet-${command}`, units })),
});

/** fleetctl's command, or systemctl's with `on HOST…`. */
const fleetOrSystemd = (command: string): Verb => ({
  usage: `${command} UNIT… [on HOST…]`,
  read: (words) =>
    words.includes("on") ? systemctl(command).read(words) : fleet(command).read(words),
});

const systemctl = (verb: string): Verb => ({
  usage: `${verb} UNIT on HOST…`,
  read(words) {
    const [units, hosts] = partedAt(words, "on");
    return hosts.length === 0
      ? null
      : one(units, (unit) => ({ do: "systemctl", verb, unit, hosts }));
  },
});

const onHosts = (action: string): Verb => ({
  usage: `${action} HOST…`,
  read: (words) => some(words, (hosts) => ({ do: action, hosts })),
});

const onHost = (action: string, key = "host"): Verb => ({
  usage: `${action} HOST`,
  read: (words) => one(words, (host) => ({ do: action, [key]: host })),
});

const VERBS: Readonly<Record<string, Verb>> = {
  start: fleetOrSystemd("start"),
  stop: fleetOrSystemd("stop"),
  restart: systemctl("restart"),
  submit: fleet("submit"),
  load: fleet("load"),
  unload: fleet("unload"),
  destroy: fleet("destroy"),
  "power-off": onHosts("power-off"),
  "power-on": onHosts("power-on"),
  reboot: onHosts("reboot"),
  terminate: onHosts("terminate"),
  "add-host": onHosts("add-host"),
  "attempt-update": onHosts("attempt-update"),
  partition: {
    usage: "partition HOST… [from HOST…]",
    read(words) {
      const [isolate, others] = partedAt(words, "from");
      if (isolate.length === 0 || (others.length === 0 && words.includes("from"))) return null;
      return others.length === 0
        ? { do: "partition", isolate }
        : { do: "partition", between: [isolate, others] };
    },
  },
  heal: { usage: "heal", read: (words) => (words.length === 0 ? { do: "heal" } : null) },
  lock: onHost("lock"),
  unlock: onHost("unlock"),
  "set-max": {
    usage: "set-max N",
    read: (words) => one(words, (max) => ({ do: "set-max", max: Number(max) })),
  },
  "member-add": onHost("member-add"),
  "member-remove": onHost("member-remove"),
  "move-leader": onHost("move-leader", "to"),
  "replace-host": {
    usage: "replace-host HOST by HOST",
    read([host, preposition, by, ...more]) {
      if (host === undefined || preposition !== "by" || by === undefined) return null;
      return more.length > 0 ? null : { do: "replace-host", host, by };
    },
  },
  set: {
    usage: "set KEY VALUE",
    read: ([key, ...value]) =>
      key === undefined || value.length === 0
        ? null
        : { do: "etcd-set", key, value: value.join(" ") },
  },
  delete: {
    usage: "delete KEY",
    read: (words) => one(words, (key) => ({ do: "etcd-delete", key })),
  },
  publish: {
    usage: "publish VERSION",
    read: (words) => one(words, (version) => ({ do: "publish", version })),
  },
  mark: {
    usage: "mark TEXT",
    read: (words) => some(words, (label) => ({ do: "mark", label: label.join(" ") })),
  },
};

/** How each action is written. */
export const ACTION_USAGES: readonly string[] = Object.values(VERBS).map(({ usage }) => usage);

/**
 * Reads an action in words, such as `start web.service` or `partition host-1 from host-2, host-3`.
 *
 * @throws TypeError that says how actions are written
 */
export function readAction(written: string): TimelineAction {
  const [first = "", ...words] = written.split(/[\s,]+/).filter((word) => word !== "");
  // Scenario files write fleet-start and etcd-set.
  const name = first.replace(/^(fleet|etcd)-/, "");
  const verb = Object.hasOwn(VERBS, name) ? VERBS[name] : undefined;
  if (verb !== undefined) {
    const action = verb.read(words);
    if (action !== null) return action;
    throw new TypeError(`"${written}" is incomplete or has a word too many; write: ${verb.usage}`);
  }
  const meant = nearest(first, Object.keys(VERBS));
  const advice = meant === null ? "" : ` Did you mean ${meant}?`;
  const usages = ACTION_USAGES.map((usage) => `  ${usage}`).join("\n");
  throw new TypeError(`no action "${first}".${advice} These exist:\n${usages}`);
}
