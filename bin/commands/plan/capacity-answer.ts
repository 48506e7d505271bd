import { existsSync } from "node:fs";
import { badValue } from "../../../adapters/files/input/index.js";
import { readQuantity } from "../../../adapters/inventory/index.js";
import {
  type CapacityQuestion,
  capacityForecast,
  type Domain,
  type Inventory,
  type Manifest,
  PACKINGS,
  type Packing,
} from "../../../core/capacity/index.js";
import type { Diagnostic, Parsed } from "../../../core/kernel/index.js";
import { capacityPage, capacityText, fitted } from "../../../viz/plan/index.js";
import { accept } from "../../flags/scenario.js";
import { saveOutput } from "../../output/index.js";
import { type DataFlags, dataText } from "../../terminal/data.js";
import { outputWidth } from "../../terminal/width.js";

/** Values of the options of `orrery plan capacity`, as they were typed. */
export interface CapacityFlags extends DataFlags {
  /** Size of a pod, such as `cpu=2,memory=4Gi`, or the file of its manifest. */
  readonly fit?: string;
  /** Domains of which any one may be lost, such as `host,rack,zone`. */
  readonly lose?: string;
  /** Hosts that are updated at the same time. */
  readonly down?: number;
  /** File for the page. */
  readonly html?: string;
  /** One of `PACKINGS`; by default best-fit. */
  readonly packing?: string;
}

/** Answers `orrery plan capacity` for an inventory. Ends the program if an option is invalid. */
export function planCapacity(
  inventory: Inventory & { readonly manifest?: Manifest },
  flags: CapacityFlags,
  origin: readonly (readonly [name: string, text: string])[] = [],
): string {
  const forecast = capacityForecast(inventory, accept(readQuestion(inventory, flags)));
  if (flags.html !== undefined) {
    saveOutput({ path: flags.html, kind: "page", content: capacityPage(forecast, origin) });
  }
  return flags.json === true
    ? dataText(forecast, flags)
    : fitted(capacityText(forecast), outputWidth());
}

/** The file that `--fit` names. A size has `=`, and a bare word is more likely a size without its amount. */
export const manifestPath = (fit = ""): string | undefined =>
  /\.(?:ya?ml|json)$|^-$/i.test(fit) || (!fit.includes("=") && existsSync(fit)) ? fit : undefined;

const DOMAINS: readonly Domain[] = ["host", "rack", "zone"];

/** Reads the options, with the resources that the inventory has. */
export function readQuestion(
  inventory: Inventory & { readonly manifest?: Manifest },
  { down, fit, lose, packing = "best-fit" }: CapacityFlags,
): Parsed<CapacityQuestion> {
  const errors: Diagnostic[] = [];
  const { manifest } = inventory;
  const size =
    fit === undefined || manifest !== undefined ? null : readSize(inventory, fit, errors);
  const domains = new Set<Domain>();
  for (const name of lose?.split(",") ?? []) {
    const domain = oneOf("--lose", name.trim(), DOMAINS, errors);
    if (domain !== null) domains.add(domain);
  }
  const chosen = oneOf("--packing", packing, Object.keys(PACKINGS) as Packing[], errors);
  if (errors.length > 0 || chosen === null) return { ok: false, diagnostics: errors };
  const lost = [...domains];
  const question = { fit: size, lose: lost, down: down ?? null, packing: chosen, seed: 1 };
  return { ok: true, value: { ...question, ...(manifest && { manifest }) }, warnings: [] };
}

/** Reads a size such as `cpu=2,memory=4Gi`, by resource in its smallest unit. */
function readSize(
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
      errors.push(badValue("--fit", name, "a resource that the hosts have", known));
      continue;
    }
    const value = readQuantity(amount, resource.unit === "milli" ? "milli" : "whole");
    if (value === null || value === 0 || size.has(resource.name)) {
      errors.push(badValue("--fit", part, "one amount above 0, such as cpu=2,memory=4Gi", []));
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
