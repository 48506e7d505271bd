import { createHash } from "node:crypto";
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import type { SubjectReport } from "../../../adapters/check/report/index.js";
import { printable } from "../../../core/view/index.js";
import {
  type EarlierFailure,
  type Repetition,
  type RunVerdict,
  repetitionOf,
} from "../../../sim/campaign/index.js";
import { writeFaultPlan } from "../../../sim/faults/index.js";
import {
  parseFaultPlan,
  readChoices,
  readText,
  type Scenario,
} from "../../../sim/scenario/index.js";
import { accept, refuse, SEED_MAX } from "../../flags/scenario.js";
import { statusOf } from "../../output/index.js";
import { saveInFolders } from "./out.js";

const NAME = /^seed-.*\.json$/;

/** The other fields are the choices. */
const storedSchema = z.looseObject({
  orrery: z.literal("failure"),
  version: z.literal(1),
  seed: z.int().min(0).max(SEED_MAX),
  faults: z.string(),
});

function refuseFile(file: string, found: string, expected: string, advice: string): never {
  return refuse([
    {
      code: "E_FLAG",
      severity: "error",
      position: { file, line: 1, column: 1 },
      found,
      expected,
      advice,
    },
  ]);
}

/** The folder of `--failures`, with a small file for each failure that a check has found. */
export class FailureFolder {
  readonly #verdicts = new Map<string, RunVerdict>();
  readonly #unfit: string[] = [];

  constructor(private readonly folder: string) {}

  /** Ends the program if a file is damaged. */
  read(scenario: Scenario): EarlierFailure[] {
    const { folder } = this;
    if (!existsSync(folder)) return [];
    if (!statusOf(folder)?.isDirectory())
      refuseFile(folder, "a file", "a folder for --failures", "Choose another name.");
    return readdirSync(folder)
      .filter((name) => NAME.test(name))
      .sort()
      .flatMap((name) => {
        const path = join(folder, name);
        const { faults, ...kept } = readFailure(path);
        const plan = parseFaultPlan(faults, path, scenario);
        if (plan.ok)
          return {
            ...kept,
            plan: plan.value,
            onVerdict: (verdict) => void this.#verdicts.set(path, verdict),
          };
        this.#unfit.push(
          `${path} was not run, because it does not fit this check: found ${plan.diagnostics[0]?.found}`,
        );
        return [];
      });
  }

  /** Stores a new failure, and adds to the report what became of the earlier ones. */
  keep(row: SubjectReport): SubjectReport {
    const lines: string[] = [];
    const warnings = [...this.#unfit];
    for (const [path, { failed, doubts, tested }] of this.#verdicts) {
      if (failed) lines.push(`${path} still fails`);
      else if (doubts !== undefined) warnings.push(`${path} got no verdict`);
      else if (tested?.faults.some(({ planned, struck }) => struck < planned))
        warnings.push(`a fault of ${path} did not strike, so its pass proves no fix`);
      else lines.push(`${path} passes now`);
    }
    if (![...this.#verdicts.values()].some(({ failed }) => failed)) lines.push(...this.#store(row));
    return {
      ...row,
      files: [...row.files, ...lines.map(printable)],
      warnings: [...row.warnings, ...warnings.map(printable)],
    };
  }

  #store({ failure, tally }: SubjectReport): string[] {
    if (failure === null) return [];
    const { scenario } = tally.subject;
    const { seed, plan, ...choices } = repetitionOf(scenario, failure);
    const faults = writeFaultPlan(scenario, plan);
    const stored = { orrery: "failure", version: 1, seed, faults, ...choices };
    const content = `${JSON.stringify(stored, null, 2)}\n`;
    const path = join(
      this.folder,
      `seed-${seed}-${createHash("sha256").update(content).digest("hex").slice(0, 8)}.json`,
    );
    return existsSync(path) || saveInFolders([{ path, kind: "file", content }])
      ? [`kept as ${path}, which later checks run first`]
      : [];
  }
}

/** A repetition whose plan is still a text, because only its scenario knows the hosts. */
type KeptFailure = Omit<Repetition, "plan"> & { readonly faults: string };

function readFailure(path: string): KeptFailure {
  const text = accept(readText(path));
  try {
    const { seed, faults, ...fields } = storedSchema.parse(JSON.parse(text.trim()));
    return { seed, faults, ...readChoices(Object(fields), "stored") };
  } catch {
    return refuseFile(
      path,
      "a damaged file, or one of a later version",
      "a failure as --failures has written it",
      "Restore it, or delete it.",
    );
  }
}
