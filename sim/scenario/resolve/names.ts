import { type NodeIndex, nameMatches } from "../../../core/kernel/index.js";
import type { HostSpec } from "../spec/host.js";
import { excerpt, type Path, type SourceDocument } from "../yaml/document.js";
import { nearest } from "../yaml/issues.js";

/** The names in a scenario. Resolves them to indexes, and reports names that do not exist. */
export class Names {
  readonly hosts: readonly HostSpec[];
  readonly zones: readonly string[];
  readonly releases: ReadonlySet<string>;
  readonly units: ReadonlySet<string>;
  /** Nodes of services and clients, by name. */
  readonly services: ReadonlyMap<string, NodeIndex>;
  readonly #source: SourceDocument;
  readonly #byName: ReadonlyMap<string, NodeIndex>;
  readonly #groups = new Map<string, NodeIndex[]>();
  #unitsNamed = 0;

  constructor(
    source: SourceDocument,
    hosts: readonly HostSpec[],
    zones: readonly string[],
    releases: ReadonlySet<string>,
    units: ReadonlySet<string>,
    services: ReadonlyMap<string, NodeIndex>,
  ) {
    this.#source = source;
    this.hosts = hosts;
    this.zones = zones;
    this.releases = releases;
    this.units = units;
    this.services = services;
    this.#byName = new Map(hosts.map((host) => [host.name, host.index]));
    for (const host of hosts) {
      this.#groups.getOrInsert(host.group, []).push(host.index);
    }
  }

  get nodeCount(): number {
    return this.hosts.length + this.services.size;
  }

  /** Returns the index of a host. */
  host(path: Path, name: string): NodeIndex {
    const index = this.#byName.get(name);
    if (index !== undefined) return index;
    this.unknown(path, "host", name, [...this.#byName.keys()]);
    return 0;
  }

  /** Returns the ascending indexes of hosts given by name, group, `zone:a`, label (`nic=x`), glob or `*`. */
  hostList(path: Path, written: readonly string[]): NodeIndex[] {
    return this.#nodes(path, written, false);
  }

  /** As `hostList`, but services and clients can be given too. */
  nodeList(path: Path, written: readonly string[]): NodeIndex[] {
    return this.#nodes(path, written, true);
  }

  #nodes(path: Path, written: readonly string[], services: boolean): NodeIndex[] {
    const found = new Set<NodeIndex>();
    written.forEach((text, i) => {
      const matches = this.#matches(text, services);
      if (matches.length === 0) {
        const names = [...this.#groups.keys(), ...this.#byName.keys()];
        if (text.includes("=")) names.unshift(...this.#labels());
        if (services) names.push(...this.services.keys());
        this.unknown([...path, i], "host or group", text, names);
      }
      for (const index of matches) found.add(index);
    });
    return [...found].sort((left, right) => left - right);
  }

  #labels(): ReadonlySet<string> {
    const all = this.hosts.flatMap(({ labels, metadata }) =>
      Object.entries({ ...metadata, ...labels }),
    );
    return new Set(all.map(([key, value]) => `${key}=${value}`));
  }

  #matches(text: string, services: boolean): readonly NodeIndex[] {
    const service = services ? this.services.get(text) : undefined;
    if (service !== undefined) return [service];
    const host = this.#byName.get(text);
    if (host !== undefined) return [host];
    const group = this.#groups.get(text);
    if (group !== undefined) return group;
    if (text.startsWith("zone:")) {
      const zone = this.zones.indexOf(text.slice("zone:".length));
      return this.hosts.filter((each) => each.zone === zone).map((each) => each.index);
    }
    const label = /^([^\s=,]+)=(.+)$/.exec(text);
    if (label !== null) {
      const [, key = "", value = ""] = label;
      return this.hosts
        .filter(({ labels, metadata }) => {
          const own = labels?.[key] ?? metadata[key];
          return own !== undefined && nameMatches(value, own);
        })
        .map((each) => each.index);
    }
    if (!/[*?[]/.test(text)) return [];
    return this.hosts.filter((each) => nameMatches(text, each.name)).map((each) => each.index);
  }

  release(path: Path, version: string): string {
    if (!this.releases.has(version)) {
      this.unknown(path, "release", version, [...this.releases]);
    }
    return version;
  }

  /**
   * Returns the full names of units. `web@{1..3}.service` gives three, as in a shell. Each must be
   * declared, or be an instance of a declared template.
   */
  unitList(path: Path, written: readonly string[], templates = false): string[] {
    return written.flatMap((text, i) => {
      const expanded = this.expand([...path, i], text);
      for (const name of expanded) {
        const template = name.replace(/@[^.]*\./, "@.");
        if (!this.units.has(name) && !this.units.has(template)) {
          this.unknown([...path, i], "unit", name, [...this.units]);
          break;
        }
        if (name.includes("@.") && !templates) {
          this.#source.report(
            [...path, i],
            "E_SCENARIO_VALUE",
            `the template "${excerpt(name)}"`,
            "an instance of the template",
            `Write ${name.replace("@.", "@1.")}, for example.`,
          );
          break;
        }
      }
      return expanded;
    });
  }

  /** Expands the braces in the name of a unit. Returns nothing if that exceeds a limit. */
  expand(path: Path, text: string): string[] {
    if (this.#unitsNamed > UNITS_NAMED_MAX) return [];
    const expanded = expandBraces(text);
    this.#unitsNamed += expanded?.length ?? 0;
    if (expanded !== null && this.#unitsNamed <= UNITS_NAMED_MAX) return expanded;
    const expected = `at most ${UNITS_AT_ONCE_MAX} units in braces such as {1..3}, and ${UNITS_NAMED_MAX} in all ranges`;
    this.#source.report(
      path,
      "E_SCENARIO_VALUE",
      `"${excerpt(text)}"`,
      expected,
      "Use a smaller range.",
    );
    return [];
  }

  /** Reports a name that does not exist, and suggests a similar one. */
  unknown(path: Path, what: string, name: string, candidates: readonly string[]): void {
    const shown = [...new Set(candidates)].slice(0, 12);
    const meant = nearest(name, candidates);
    this.#source.report(
      path,
      "E_SCENARIO_REFERENCE",
      `an unknown ${what} "${excerpt(name)}"`,
      shown.length === 0
        ? `a declared ${what}, but the scenario has none`
        : `one of ${shown.join(", ")}${candidates.length > shown.length ? ", …" : ""}`,
      meant === null ? `Correct the name, or declare the ${what}.` : `Did you mean "${meant}"?`,
    );
  }
}

const UNITS_AT_ONCE_MAX = 10_000;
const UNITS_NAMED_MAX = 1_000_000;

/** Expands one pair of braces: `a{1..3}b` or `a{x,y}b`. Returns null if there are too many results. */
export function expandBraces(text: string): string[] | null {
  const match = /^([^{}]*)\{([^{}]*)\}([^{}]*)$/.exec(text);
  if (match === null) return [text];
  const [, before = "", inside = "", after = ""] = match;
  const range = /^(\d+)\.\.(\d+)$/.exec(inside);
  if (range === null) return inside.split(",").map((item) => before + item + after);
  const [first, last] = [BigInt(range[1] ?? 0), BigInt(range[2] ?? 0)];
  const step = last < first ? -1n : 1n;
  const length = Number((last - first) * step) + 1;
  if (length > UNITS_AT_ONCE_MAX) return null;
  return Array.from({ length }, (_, i) => `${before}${first + BigInt(i) * step}${after}`);
}
