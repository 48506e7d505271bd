/** The words for the facts about users' daemons. */
import { formatDuration, listNames, printable } from "../../text/words/index.js";
import { daemonStepOf, type StateChange } from "../daemon-steps.js";
import { type Fields, fieldsOf, numberOf, textOf } from "../fields.js";
import { lookUp, type Reader, type Rows } from "./row.js";

/** A longer value is cut, and so are the changes and effects of one step beyond these numbers. `orrery log --json` has all. */
const VALUE_LENGTH_MAX = 120;
const CHANGES_MAX = 6;

/** A value as JavaScript writes it, such as `{ kind: "ask", round: 3 }`. */
export function valueText(value: unknown, lengthMax: number = VALUE_LENGTH_MAX): string {
  const text = printable(literalOf(value, 0, lengthMax));
  return text.length > lengthMax ? `${text.slice(0, lengthMax)}…` : text;
}

const DEPTH_MAX = 200;

/** It stops soon after `room` characters, because a screen shows the beginnings of huge states in each frame. */
function literalOf(value: unknown, depth: number, room: number): string {
  if (typeof value === "string") return JSON.stringify(value.slice(0, Math.max(0, room)));
  if (typeof value !== "object" || value === null) return JSON.stringify(value) ?? "undefined";
  if (depth > DEPTH_MAX) return "…";
  const isList = Array.isArray(value);
  let text = "";
  for (const key of isList ? value.keys() : Object.keys(value)) {
    if (text.length > room) break;
    if (text !== "") text += ", ";
    if (typeof key === "string") text += `${/^\w+$/.test(key) ? key : JSON.stringify(key)}: `;
    text += literalOf(Reflect.get(value, key), depth + 1, room - text.length);
  }
  if (isList) return `[${text}]`;
  return text === "" ? "{}" : `{ ${text} }`;
}

/** The value of a field that holds JSON text. */
function jsonText({ data }: Reader<"value">): string {
  try {
    return valueText(JSON.parse(textOf(data, "value")));
  } catch {
    return "";
  }
}

const STIMULI: Readonly<Record<string, (stimulus: Fields) => string>> = {
  start: () => "began",
  continued: () => "went on in a new file of its log",
  timer: (stimulus) => `reached its timer ${valueText(stimulus.timer)}`,
  message: (stimulus) =>
    `got ${valueText(stimulus.message)} from ${printable(textOf(stimulus, "from"))}`,
  request: (stimulus) => `got the request ${valueText(stimulus.request)}`,
  stored: (stimulus) => `had ${valueText(stimulus.value)} on its disk`,
  signal: (stimulus) => `caught ${printable(textOf(stimulus, "signal"))}`,
  "etcd-reply": (stimulus) => `got ${valueText(stimulus.reply)} from etcd`,
};

/** Such as `votes[1] = "b"`. */
export function changeText(
  { path, value }: StateChange,
  lengthMax: number = VALUE_LENGTH_MAX,
): string {
  const keys = path.map((key, i) =>
    typeof key === "string" && /^[a-z_]\w*$/i.test(key)
      ? `${i === 0 ? "" : "."}${key}`
      : `[${valueText(key)}]`,
  );
  const name = keys.join("") || "state";
  return value === undefined ? `delete ${name}` : `${name} = ${valueText(value, lengthMax)}`;
}

const EFFECTS: Readonly<Record<string, (effect: Fields) => string>> = {
  store: (effect) => `began to store ${valueText(effect.value)}`,
  "arm-timer": (effect) =>
    `set the timer ${valueText(effect.timer)} to ${formatDuration(numberOf(effect, "delay"))}`,
  "cancel-timer": (effect) => `cancelled the timer ${valueText(effect.timer)}`,
  "etcd-call": (effect) =>
    `asked etcd to ${printable(textOf(fieldsOf(effect.request), "op"))} ${valueText(fieldsOf(effect.request).key)}`,
};

/** What a step has asked of its host. Equal messages to several peers share a phrase. */
export function effectTexts(effects: readonly Fields[]): string[] {
  const receivers = new Map<string, string[]>();
  const others: string[] = [];
  for (const effect of effects) {
    const kind = textOf(effect, "kind");
    if (kind === "send") {
      const message = valueText(effect.message);
      receivers.set(message, [...(receivers.get(message) ?? []), printable(textOf(effect, "to"))]);
    } else others.push(lookUp(EFFECTS, kind)?.(effect) ?? `asked for ${printable(kind)}`);
  }
  return [
    ...[...receivers].map(
      ([message, to]) => `sent ${message} to ${to.length > 5 ? listNames(to) : to.join(", ")}`,
    ),
    ...others,
  ];
}

function some(texts: readonly string[]): string {
  const more = texts.length > CHANGES_MAX ? [`${texts.length - CHANGES_MAX} more`] : [];
  return [...texts.slice(0, CHANGES_MAX), ...more].join(", ");
}

/** Says so if the message of a step is a duplicate, or late. */
function oddsText(data: Fields): string {
  const again = data.isRepeat === true ? " again (a duplicate)" : "";
  const age = numberOf(data, "age");
  return age > 0 ? `${again}, ${formatDuration(age)} after it was sent` : again;
}

/** A step without its host, and without its timers, which nearly every step has. */
function stepText({ data }: Pick<Reader, "data">): string {
  const { stimulus, changes, effects } = daemonStepOf(data);
  const kind = textOf(stimulus, "kind");
  const deeds = effectTexts(effects.filter((effect) => !textOf(effect, "kind").endsWith("-timer")));
  const parts = [
    `${lookUp(STIMULI, kind)?.(stimulus) ?? printable(kind)}${oddsText(data)}`,
    some(changes.map((change) => changeText(change))),
    some(deeds),
  ];
  return parts.filter((part) => part !== "").join("; ");
}

const DROPS: Readonly<Record<string, string>> = {
  noPeer: "not from a peer's address",
  noMessage: "no message",
  otherProgram: "of another program",
  notPlain: "not plain data",
  overflow: "the socket's buffer was full",
};

function dropText({ number, text }: Reader<"count" | "reason" | "from">): string {
  const [count, reason] = [number("count"), lookUp(DROPS, text("reason")) ?? text("reason")];
  return count === 1
    ? `a datagram from ${text("from")} (${reason})`
    : `${count} datagrams, the last from ${text("from")} (${reason})`;
}

export const DAEMONS: Pick<
  Rows<"host">,
  `host.daemon-${"started" | "ended" | "stepped" | "said" | "lost-store" | "dropped"}`
> = {
  "host.daemon-started": {
    about: "A process of a user's daemon started",
    sentence: ({ host, text }) => `${text("program")} started on ${host}`,
  },
  "host.daemon-ended": {
    about: "A process of a user's daemon ended, while its host stayed up",
    sentence: ({ host, text }) => `${text("program")} ended on ${host}`,
  },
  "host.daemon-stepped": {
    about:
      "A user's daemon took a `stimulus`, which made these `changes` of its state and these `effects`. A message may have `isRepeat`, and an `age` if it was late",
    line: stepText,
    sentence: (fact) => `${fact.host} ${stepText(fact)}`,
    isMinor: () => true,
  },
  "host.daemon-said": {
    about:
      "A user's daemon pushed a fact that has no sentence: `what` is its kind, and `value` its fields as JSON",
    line: (fact) => `${fact.text("what")} ${jsonText(fact)}`.trim(),
    sentence: (fact) => `${fact.host} said ${fact.text("what")} ${jsonText(fact)}`.trim(),
  },
  "host.daemon-dropped": {
    about: "A real process of a user's daemon dropped `count` datagrams for one `reason`",
    line: dropText,
    sentence: (fact) => `${fact.host} dropped ${dropText(fact)}`,
  },
  "host.daemon-lost-store": {
    about: "A value that a user's daemon had begun to store never reached the disk",
    sentence: (fact) => `${fact.host} lost ${jsonText(fact)}, which was not yet on its disk`,
  },
};
