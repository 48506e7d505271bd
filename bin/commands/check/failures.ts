import { createHash } from "node:crypto";
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import type { SubjectReport } from "../../../adapters/check/report/index.js";
import { printable } from "../../../core/view/index.js";
import type { EarlierFailure, RunVerdict } from "../../../sim/campaign/index.js";
import { writeFaultPlan } from "../../../sim/faults/index.js";
import {
  FILE_SYSTEMS,
  PROGRAM_RULES,
  parseFaultPlan,
  readText,
  type Scenario,
} from "../../../sim/scenario/index.js";
import { accept, refuse, SEED_MAX } from "../../flags/scenario.js";
import { statusOf } from "../../output/index.js";
import { saveInFolders } from "./out.js";

const NAME = /^seed-.*\.json$/;

const storedSchema = z.object({
  orrery: z.literal("failure"),
  version: z.literal(1),
  seed: z.int().min(0).max(SEED_MAX),
  faults: z.string(),
  fileSystem: z.enum(FILE_SYSTEMS).optional(),
  auditAt: z.int().min(0).optional(),
  rules: z.literal(PROGRAM_RULES).optional(),
  date: z.int().min(0).optional(),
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
        const { seed, faults, fileSystem, auditAt, rules, date } = readStored(path);
        const plan = parseFaultPlan(faults, path, scenario);
        if (plan.ok)
          return {
            seed,
            plan: plan.value,
            fileSystem,
            auditAt,
            rules,
            date,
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
    const {
      verdict: { seed },
      shrunk,
      fileSystems,
      auditAt,
    } = failure;
    const stored: z.infer<typeof storedSchema> = {
      orrery: "failure",
      version: 1,
      seed,
      faults: writeFaultPlan(tally.subject.scenario, shrunk.plan),
      fileSystem: fileSystems?.[0],
      auditAt,
      rules: tally.subject.scenario.programRules,
      date: tally.subject.scenario.date,
    };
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

function readStored(path: string): z.infer<typeof storedSchema> {
  const text = accept(readText(path));
  try {
    return storedSchema.parse(JSON.parse(text.trim()));
  } catch {
    return refuseFile(
      path,
      "a damaged file, or one of a later version",
      "a failure as --failures has written it",
      "Restore it, or delete it.",
    );
  }
}
