import { existsSync } from "node:fs";
import { badValue } from "../../../adapters/files/input/index.js";
import { readQuantity } from "../../../adapters/inventory/index.js";
import { capacityProperties, startProperties } from "../../../check/plan/index.js";
import {
  type Diagnostic,
  type JudgedProperty,
  judgeProperties,
  type Parsed,
  type Verdict,
} from "../../../core/kernel/index.js";
import { parseSelector } from "../../../core/models/kubernetes/index.js";
import {
  type CapacityForecast,
  type CapacityLimit,
  type CapacityQuestion,
  capacityForecast,
  type Domain,
  hostsMatching,
  type Inventory,
  type Manifest,
  PACKINGS,
  type Packing,
  withFixedPools,
} from "../../../core/operate/capacity/index.js";
import { labelled, propertyRows } from "../../../core/view/index.js";
import { capacityPage, capacityText, capacityVerdict, fitted } from "../../../viz/plan/index.js";
import { saveOutput } from "../../output/index.js";
import { type DataFlags, dataText } from "../../terminal/data.js";
import { accept } from "../../terminal/refuse.js";
import { outputWidth } from "../../terminal/width.js";
import type { AcceptFlags } from "./accept.js";
import { cheapestRows } from "./capacity-cheapest.js";
import type { TypedLimit } from "./limits.js";

/** Values of the options of `orrery plan capacity`, as they were typed. */
export interface CapacityFlags extends AcceptFlags, DataFlags {
  /** Size of a pod, such as `cpu=2,memory=4Gi`, or the file of its manifest. */
  readonly fit?: string;
  /** Domains of which any one may be lost, such as `host,rack,zone`. */
  readonly lose?: string;
  /** Hosts that are updated at the same time. */
  readonly down?: number;
  /** Hosts to remove, each as names or a selector. */
  readonly without?: readonly string[];
  /** Hosts to add, each such as `3:cpu=8@pool=web`. */
  readonly add?: readonly string[];
  readonly fixedPools?: boolean;
  readonly find?: "nodes";
  /** Rates such as `30%/quarter`, or files with past usage. */
  readonly growth?: readonly string[];
  /** In months. */
  readonly horizon?: number;
  /** File with the prices of instance types. */
  readonly prices?: string;
  readonly require?: readonly TypedLimit[];
  /** File for the page. */
  readonly html?: string;
  /** One of `PACKINGS`; by default best-fit. */
  readonly packing?: string;
}

/** What a plan prints, and what decides its exit code. */
export interface Answer {
  readonly text: string;
  readonly verdict: Verdict;
}

/** What a page was made from. */
export type Origin = readonly (readonly [name: string, text: string])[];

/**
 * Answers `orrery plan capacity` for an inventory. Ends the program if an option is invalid.
 *
 * @param typed - see `typedWords`
 */
export function planCapacity(
  whole: Inventory & { readonly manifest?: Manifest },
  flags: CapacityFlags,
  typed: readonly string[] = [],
  origin: Origin = [],
): Answer {
  const inventory = flags.fixedPools ? withFixedPools(whole) : whole;
  const question = accept(readQuestion(inventory, flags));
  const forecast = capacityForecast(inventory, question);
  return answerOf(inventory, forecast, flags, origin, (properties) =>
    capacityText(
      forecast,
      properties,
      cheapestRows(inventory, question, forecast, properties, typed),
    ),
  );
}

/**
 * Judges a forecast, and writes it in the forms that the flags ask for.
 *
 * @param body - the text below the verdict
 */
export function answerOf(
  inventory: Inventory,
  forecast: CapacityForecast,
  flags: CapacityFlags,
  origin: Origin,
  body: (properties: readonly JudgedProperty[]) => string,
): Answer {
  const { losses, resize, rolling } = forecast;
  const emptied = losses.length > 0 || rolling !== null ? undefined : (resize?.removed ?? []);
  const judgement = judgeProperties(
    [...capacityProperties(forecast, inventory), ...startProperties(inventory, ["move"], emptied)],
    flags.accept,
  );
  if (flags.html !== undefined) {
    saveOutput({
      path: flags.html,
      kind: "page",
      content: capacityPage(forecast, judgement, origin),
    });
  }
  const { properties, verdict } = judgement;
  if (flags.json === true) return { text: dataText({ ...judgement, ...forecast }, flags), verdict };
  const lines = [
    capacityVerdict(forecast, judgement),
    ...labelled(propertyRows(judgement)),
    body(properties),
  ];
  return { text: fitted(lines.join("\n"), outputWidth()), verdict };
}

/** The file that `--fit` names. A size has `=`, and a bare word is more likely a size without its amount. */
export const manifestPath = (fit = ""): string | undefined =>
  /\.(?:ya?ml|json)$|^-$/i.test(fit) || (!fit.includes("=") && existsSync(fit)) ? fit : undefined;

const DOMAINS: readonly Domain[] = ["host", "rack", "zone"];

/** Reads the options, with the resources that the inventory has. */
export function readQuestion(
  inventory: Inventory & { readonly manifest?: Manifest },
  flags: CapacityFlags,
): Parsed<CapacityQuestion> {
  const { down, fit, lose, packing = "best-fit" } = flags;
  const errors: Diagnostic[] = [];
  const { manifest } = inventory;
  const size =
    fit === undefined || manifest !== undefined ? null : readSize("--fit", inventory, fit, errors);
  const domains = new Set<Domain>();
  for (const name of lose?.split(",") ?? []) {
    const domain = oneOf("--lose", name.trim(), DOMAINS, errors);
    if (domain !== null) domains.add(domain);
  }
  const chosen = oneOf("--packing", packing, Object.keys(PACKINGS) as Packing[], errors);
  const without = [
    ...new Set(flags.without?.flatMap((text) => readHosts("--without", inventory, text, errors))),
  ];
  const add = (flags.add ?? []).map((text) => readAddition(inventory, text, errors));
  if (flags.without && without.length === inventory.hosts.length && add.length === 0) {
    errors.push({
      ...badValue("--without", flags.without.join(" "), "some of the hosts, not all", []),
      advice: "Replace them with --add.",
    });
  }
  const limits = flags.require?.map((limit) => readLimit(limit, flags, manifest, errors));
  if (errors.length > 0 || chosen === null) return { ok: false, diagnostics: errors };
  const lost = [...domains];
  const question = { fit: size, lose: lost, down: down ?? null, packing: chosen, seed: 1 };
  return {
    ok: true,
    value: { ...question, without, add, ...(limits && { limits }), ...(manifest && { manifest }) },
    warnings: [],
  };
}

/** The questions that each limit judges. Without any of them, it would hold whatever the cluster is like. */
const JUDGED: Readonly<Record<CapacityLimit["kind"], readonly (keyof CapacityFlags)[]>> = {
  outages: ["lose", "down"],
  "stays-down": ["lose", "without"],
  unplaced: ["lose", "down", "without"],
  quorum: ["lose", "down"],
  fit: ["fit"],
  update: ["down"],
};

function readLimit(
  limit: TypedLimit,
  flags: CapacityFlags,
  manifest: Manifest | undefined,
  errors: Diagnostic[],
): CapacityLimit {
  const judged = JUDGED[limit.kind];
  if (!judged.some((flag) => flags[flag])) {
    const advice = `Add ${judged.map((flag) => `--${flag}`).join(" or ")}.`;
    errors.push({
      ...badValue("--require", limit.kind, "a limit on something that is asked", []),
      advice,
    });
  }
  return "pods" in limit
    ? { kind: limit.kind, pods: limit.pods ?? manifest?.replicas ?? 1 }
    : limit;
}

/** Reads names of hosts, or else a selector. */
function readHosts(
  flag: string,
  inventory: Inventory,
  text: string,
  errors: Diagnostic[],
): number[] {
  const names = inventory.hosts.map(({ name }) => name);
  const named = text.split(",").map((name) => names.indexOf(name.trim()));
  if (!named.includes(-1)) return named;
  const selector = parseSelector(text);
  const hosts = selector?.length ? hostsMatching(inventory, selector) : [];
  if (hosts.length === 0) {
    const advice = "Select by a label, or by name, pool, group, zone or rack, as in zone=a.";
    errors.push({
      ...badValue(flag, text, "names of hosts, or a selector that matches some", []),
      advice,
    });
  }
  return hosts;
}

/** The largest cluster that Kubernetes supports. */
const ADDED_MAX = 5_000;

/** Reads `N[:SIZE][@HOSTS]`. */
function readAddition(
  inventory: Inventory,
  text: string,
  errors: Diagnostic[],
): NonNullable<CapacityQuestion["add"]>[number] {
  const [, digits = "0", size, hosts] = /^(\d+)(?::([^@]+))?(?:@(.+))?$/.exec(text) ?? [];
  const count = Number(digits);
  if (count < 1 || count > ADDED_MAX) {
    errors.push(
      badValue("--add", text, `1 to ${ADDED_MAX} hosts, such as 3 or 3:cpu=8,memory=32Gi`, []),
    );
  }
  const models =
    hosts === undefined
      ? [...inventory.hosts.keys()]
      : readHosts("--add", inventory, hosts, errors);
  const like = models.filter((host) => inventory.hosts[host]?.capacity !== null);
  if (like.length === 0 && errors.length === 0)
    errors.push(badValue("--add", text, "a host of known size to copy", []));
  return {
    count,
    size: size === undefined ? {} : readSize("--add", inventory, size, errors),
    ...(hosts !== undefined && { like }),
  };
}

/** Reads a size such as `cpu=2,memory=4Gi`, by resource in its smallest unit. */
function readSize(
  flag: string,
  { resources }: Inventory,
  text: string,
  errors: Diagnostic[],
): Readonly<Record<string, number>> {
  const size = new Map<string, number>();
  for (const part of text.split(",")) {
    const [name = "", amount = ""] = part.split(/=(.*)/s).map((each) => each.trim());
    const resource = resources.find((each) => each.name === name || each.alias === name);
    if (resource === undefined) {
      const known = resources.map((each) => each.name);
      errors.push(badValue(flag, name, "a resource that the hosts have", known));
      continue;
    }
    const value = readQuantity(amount, resource.unit === "milli" ? "milli" : "whole");
    if (value === null || value === 0 || size.has(resource.name)) {
      errors.push(badValue(flag, part, "one amount above 0, such as cpu=2,memory=4Gi", []));
    } else size.set(resource.name, value);
  }
  return Object.fromEntries(size);
}

function oneOf<Name extends string>(
  flag: string,
  text: string,
  names: readonly Name[],
  errors: Diagnostic[],
): Name | null {
  const found = names.find((name) => name === text);
  if (found === undefined) errors.push(badValue(flag, text, `one of ${names.join(", ")}`, names));
  return found ?? null;
}
