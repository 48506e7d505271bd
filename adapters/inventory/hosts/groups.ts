import { splitTarget } from "../access.js";
import type { Listing } from "../ansible/index.js";
import { Field, isObject, type Path } from "../field.js";
import { type Place, type Problems, quoted, type Spot, START } from "../problems.js";

/** Most hosts of a file. */
const HOSTS_MAX = 10_000;

type Variables = Record<string, unknown>;

interface Group {
  readonly hosts: string[];
  readonly children: string[];
  readonly vars: Variables;
}

interface Host {
  readonly vars: Variables;
  readonly spot: Spot;
  /** Ansible's name for it, which has the user but not the port. */
  readonly listedAs: string;
}

/** Collects an inventory of Ansible, from any of its formats. */
export class Groups {
  readonly #problems: Problems;
  readonly #groups = new Map<string, Group>();
  readonly #hosts = new Map<string, Host>();

  constructor(problems: Problems) {
    this.#problems = problems;
    this.group("all");
  }

  group(name: string): Group {
    const group = this.#groups.get(name) ?? { hosts: [], children: [], vars: {} };
    if (!this.#groups.has(name) && name !== "all") this.group("all").children.push(name);
    this.#groups.set(name, group);
    return group;
  }

  /** Adds the hosts of a pattern such as `web[01:20]` or `db:2222`. */
  add(group: string, pattern: string, vars: Variables, spot: Spot): void {
    for (const target of expanded(pattern)) {
      if (this.#hosts.size >= HOSTS_MAX) {
        const expected = `at most ${HOSTS_MAX} hosts`;
        this.#problems.refuse(spot, "E_FILE_TOO_LARGE", "more hosts", expected, "Split the file.");
        return;
      }
      const { address, user, port } = splitTarget(target);
      // Hosts that differ only in their ports need different names.
      const name = port === "" ? address : target.slice(target.lastIndexOf("@") + 1);
      const known: Omit<Host, "listedAs"> = this.#hosts.get(name) ?? { vars: {}, spot };
      const own = {
        ...(user && { ansible_user: user }),
        ...(port && { ansible_port: port }),
        ...vars,
      };
      const differs = (key: string): boolean =>
        new Set(
          [known.vars[key], vars[key]].flatMap((each) => (each === undefined ? [] : String(each))),
        ).size > 1;
      if (differs("ansible_host") || differs("orrery_target")) {
        const found = `${quoted(name)} with a second address`;
        this.#problems.refuse(spot, "E_INVENTORY_DUPLICATE", found, "one address", "Rename one.");
      }
      const listedAs = user === "" ? address : `${user}@${address}`;
      this.#hosts.set(name, { vars: { ...known.vars, ...own }, spot: known.spot, listedAs });
      this.group(group).hosts.push(name);
    }
  }

  /** Adds a group of a YAML inventory, with the groups within it. */
  addTree(name: string, field: Field): void {
    const group = this.group(name);
    const members = (key: string): (readonly [string, Field | undefined])[] => {
      const list = Array.isArray(field.value) && key === "hosts" ? field : field.get(key);
      if (!Array.isArray(list.value)) return list.entries();
      return list.items().map((item) => {
        const name = unwrapped(item.value);
        if (name == null || isObject(name))
          item.refuse("a name", "Check that this is an inventory.", false);
        return [String(name), undefined];
      });
    };
    for (const [host, own] of members("hosts")) {
      this.add(name, host, isObject(own?.value) ? own.value : {}, (own ?? field).spot);
    }
    if (Array.isArray(field.value)) return;
    for (const [key, { spot }] of field.entries()) {
      if (/^(?:hosts|vars|children)$/.test(key)) continue;
      const advice = "It is skipped. If it is a host, put it below hosts.";
      this.#problems.warn(
        spot,
        "E_INVENTORY_VALUE",
        `the key ${quoted(key)}`,
        "hosts, vars or children",
        advice,
      );
    }
    for (const [key, { value }] of field.get("vars").entries()) group.vars[key] = value;
    for (const [child, own] of members("children")) {
      group.children.push(child);
      if (own !== undefined) this.addTree(child, own);
    }
  }

  /** Whether a line is `NAME ADDRESS`, so that the file is not Ansible's. */
  get hasOwnSyntax(): boolean {
    return this.#hosts.values().some(({ vars }) => "orrery_target" in vars);
  }

  /** Takes over the variables that Ansible gives each host. @returns the difference, if Ansible has other hosts */
  adopt(listing: Listing): string | undefined {
    const own = [...this.#hosts.values()].map(({ listedAs }) => listedAs);
    const known = new Set(own);
    const other =
      own.find((name) => !listing.has(name)) ?? listing.keys().find((name) => !known.has(name));
    if (other !== undefined) return `ansible-inventory reads the host ${quoted(other)} differently`;
    // Ansible keeps only one of `h:2201` and `h:2202`.
    if (known.size < own.length) return "ansible-inventory reads two hosts as one";
    for (const { vars, listedAs } of this.#hosts.values())
      Object.assign(vars, listing.get(listedAs));
    return undefined;
  }

  /** All that was collected, as `ansible-inventory --list --export` prints it. */
  listed(): Field {
    const hosts = [...this.#hosts];
    const hostvars = Object.fromEntries(hosts.map(([name, { vars }]) => [name, vars]));
    const find = ([top, , host]: Path): Place => {
      const known = top === "_meta" ? this.#hosts.get(String(host)) : undefined;
      // The path in this made-up document would mean nothing in the file.
      return { path: "", ...(known?.spot ?? START)() };
    };
    const value = { ...Object.fromEntries(this.#groups), _meta: { hostvars } };
    return new Field({ problems: this.#problems, find }, value);
  }

  get names(): string[] {
    return [...this.#hosts.keys()];
  }
}

const unwrapped = (value: unknown): unknown => (isObject(value) ? value.__ansible_unsafe : value);

/** The names of a pattern with ranges of numbers or letters: `[01:20]`, `[1:9:2]`, `[a:f]`. */
function* expanded(pattern: string): Generator<string> {
  const range = /\[(?:(\d{1,9}):(\d{1,9})|([a-z]):([a-z]))(?::([1-9]\d*))?\]/.exec(pattern);
  if (range === null) return yield pattern;
  const [whole, from, to, first = "", last = "", step = "1"] = range;
  const start = from === undefined ? first.charCodeAt(0) : Number(from);
  const end = to === undefined ? last.charCodeAt(0) : Number(to);
  // It is refused later, as a name with brackets.
  if (end < start) return yield pattern;
  for (let i = start; i <= end; i += Number(step)) {
    const text = from === undefined ? String.fromCharCode(i) : `${i}`.padStart(from.length, "0");
    yield* expanded(pattern.replace(whole, text));
  }
}
