import { type Document, isMap, isScalar, isSeq, parseDocument, visit } from "yaml";
import type { Micros } from "../../../core/kernel/index.js";
import { readDuration, writeDuration } from "../../../sim/scenario/index.js";

type Path = readonly (string | number)[];

/**
 * A scenario file that is made smaller. Each change returns a new text, which keeps the order and the comments of what is
 * left; null if there is nothing to change. The new text may not be a valid scenario.
 */
export class ScenarioText {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }

  /** Number of entries of a list; 0 if there is no such list. */
  lengthOf(path: Path): number {
    const list = parseDocument(this.text).getIn(path);
    return isSeq(list) ? list.items.length : 0;
  }

  /** The text without a key. */
  without(path: Path): ScenarioText | null {
    return this.#changed((document) => document.hasIn(path) && document.deleteIn(path));
  }

  /** The text without the entries of a list from `from` up to, but not including, `to`. */
  withoutEntries(path: Path, from: number, to: number): ScenarioText | null {
    return this.#changed((document) => {
      const list = document.getIn(path);
      if (!isSeq(list) || from >= list.items.length) return false;
      if (from === 0 && to >= list.items.length) return document.deleteIn(path);
      list.items.splice(from, to - from);
      return true;
    });
  }

  /** The text with another value, which is written as YAML. */
  #with(path: Path, yaml: string): ScenarioText | null {
    return this.#changed((document) => {
      document.setIn(path, parseDocument(yaml).contents);
      return true;
    });
  }

  /** The text with these faults, one a line. */
  withFaults(plan: readonly string[]): ScenarioText | null {
    if (plan.length === 0) return this.without(["faults"]) ?? this;
    return this.#with(["faults"], ["plan:", ...plan.map((fault) => `  - ${fault}`)].join("\n"));
  }

  /**
   * The text without a host: the only one of an entry of `hosts`, or the last one of a group. Faults and actions on the host
   * are left out too, and its name in lists of hosts and in `initial-cluster`.
   */
  withoutHost(name: string): ScenarioText | null {
    return this.#changed((document) => {
      const [, group, number] = /^(.+)-(\d+)$/.exec(name) ?? [];
      const entry = entriesOf(document, ["hosts"]).find((path) => {
        return (
          document.getIn([...path, "name"]) === name || document.getIn([...path, "group"]) === group
        );
      });
      if (entry === undefined) return false;
      const count: unknown = document.getIn([...entry, "count"]) ?? 1;
      if (count === 1) document.deleteIn(entry);
      else if (count === Number(number)) document.setIn([...entry, "count"], count - 1);
      else return false;
      // Members that find each other wait until there are so many.
      const size: unknown = document.getIn(["discovery", "size"]);
      if (typeof size === "number" && size > 1) document.setIn(["discovery", "size"], size - 1);
      for (const list of [["timeline"], ["faults", "plan"]]) {
        dropEntries(document, list, (path) =>
          ["host", "hosts"].some((key) => document.getIn([...path, key]) === name),
        );
      }
      visit(document, {
        Seq: (_, { items }) => {
          const kept = items.filter((item) => !isScalar(item) || item.value !== name);
          items.splice(0, items.length, ...kept);
        },
        Scalar: (_, scalar) => {
          if (typeof scalar.value === "string") scalar.value = withoutPeer(scalar.value, name);
        },
      });
      return true;
    });
  }

  /** The text of a shorter run. What would happen later is left out. */
  upTo(duration: Micros): ScenarioText | null {
    return this.#changed((document) => {
      const end = writeDuration(duration);
      document.set("duration", end);
      const isLater = (path: Path) => timeAt(document, path) >= duration;
      for (const list of [["timeline"], ["faults", "plan"]]) {
        dropEntries(document, list, (entry) => isLater([...entry, "at"]));
      }
      for (const list of [["clients"], ["operators"]]) {
        dropEntries(document, list, (entry) => isLater([...entry, "from"]));
        for (const entry of entriesOf(document, list)) {
          if (isLater([...entry, "until"])) document.setIn([...entry, "until"], end);
        }
      }
      return true;
    });
  }

  /** The text with a comment at its beginning instead of its own one. */
  headed(comment: string): ScenarioText {
    const document = parseDocument(this.text);
    document.commentBefore = null;
    if (isMap(document.contents)) {
      document.contents.commentBefore = null;
      const [first] = document.contents.items;
      if (first !== undefined) Object.assign(first.key ?? {}, { commentBefore: null });
    }
    const lines = comment.split("\n").map((line) => `# ${line}`.trimEnd());
    return new ScenarioText(`${lines.join("\n")}\n${writeDocument(document)}`);
  }

  #changed(change: (document: Document) => boolean): ScenarioText | null {
    const document = parseDocument(this.text);
    if (!change(document)) return null;
    try {
      return new ScenarioText(writeDocument(document));
    } catch {
      // An alias is left whose anchor was in what is left out.
      return null;
    }
  }
}

/** Long lines stay as they are. */
const writeDocument = (document: Document): string => document.toString({ lineWidth: 0 });

function entriesOf(document: Document, list: Path): Path[] {
  const entries = document.getIn(list);
  return isSeq(entries) ? entries.items.map((_, i) => [...list, i]) : [];
}

function dropEntries(document: Document, list: Path, isDropped: (entry: Path) => boolean): void {
  const dropped = entriesOf(document, list).filter(isDropped);
  if (dropped.length > 0 && dropped.length === entriesOf(document, list).length) {
    document.deleteIn(list);
  } else for (const entry of dropped.reverse()) document.deleteIn(entry);
}

/** A cloud-config without a member in `initial-cluster: a=http://…,b=http://…`. */
function withoutPeer(text: string, name: string): string {
  if (!text.includes(`${name}=http`)) return text;
  return text.replace(/\S+=https?:\/\/\S+/g, (members) =>
    members
      .split(",")
      .filter((member) => !member.startsWith(`${name}=`))
      .join(","),
  );
}

/** A time in the document; -1 if there is none. */
function timeAt(document: Document, path: Path): Micros {
  const value: unknown = document.getIn(path);
  return typeof value === "string" ? (readDuration(value) ?? -1) : -1;
}

/**
 * Returns the text of a scenario file with a comment at its beginning.
 *
 * @param faults - as scenarios write them, instead of those of the file; null to keep these
 */
export function writeScenario(
  text: string,
  faults: readonly string[] | null,
  comment: string,
): string {
  const scenario = new ScenarioText(text);
  const planned = faults === null ? scenario : (scenario.withFaults(faults) ?? scenario);
  return planned.headed(comment).text;
}
