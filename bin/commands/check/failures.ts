import { createHash } from "node:crypto";
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { repetitionOf } from "../../../check/programs/index.js";
import type { SubjectReport } from "../../../check/report/index.js";
import type { KeptFailure } from "../../../check/search/index.js";
import { printable } from "../../../core/view/index.js";
import { writeFaultPlan } from "../../../sim/faults/index.js";
import type { RunVerdict } from "../../../sim/runs/index.js";
import { parseFaultPlan, type Scenario, whyPassProvesNoFix } from "../../../sim/scenario/index.js";
import { keptFailureText, readKeptFailure } from "../../flags/kept-failure.js";
import { statusOf } from "../../output/index.js";
import { refuseIn } from "../../terminal/refuse.js";
import { saveInFolders } from "./out.js";

const NAME = /^seed-.*\.json$/;

/** The folder of `--failures`, with a small file for each failure that a check has found. */
export class FailureFolder {
  readonly #verdicts = new Map<string, RunVerdict>();
  readonly #unfit: string[] = [];
  /** Why the pass of a file would prove nothing, if another version has kept it. */
  readonly #doubts = new Map<string, string | null>();

  constructor(private readonly folder: string) {}

  /** Ends the program if a file is damaged. */
  read(scenario: Scenario): KeptFailure[] {
    const { folder } = this;
    if (!existsSync(folder)) return [];
    if (!statusOf(folder)?.isDirectory())
      refuseIn(folder, "a file", "a folder for --failures", "Choose another name.");
    return readdirSync(folder)
      .filter((name) => NAME.test(name))
      .sort()
      .flatMap((name) => {
        const path = join(folder, name);
        const { faults, ...kept } = readKeptFailure(path);
        this.#doubts.set(path, whyPassProvesNoFix(scenario, kept, path));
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

  /**
   * Stores a new failure, and adds to the report what became of the earlier ones.
   *
   * @param commandFor - returns a shorter reproduction that names the failure's file, or null
   */
  keep(row: SubjectReport, commandFor: (path: string) => string | null): SubjectReport {
    const lines: string[] = [];
    const warnings = [...this.#unfit];
    for (const [path, { failed, doubts, tested }] of this.#verdicts) {
      const ofVersion = this.#doubts.get(path);
      if (failed) lines.push(`${path} still fails`);
      else if (doubts !== undefined) warnings.push(`${path} got no verdict`);
      else if (ofVersion) warnings.push(ofVersion);
      else if (tested?.faults.some(({ planned, struck }) => struck < planned))
        warnings.push(`a fault of ${path} did not strike, so its pass proves no fix`);
      else lines.push(`${path} passes now`);
    }
    const [failing] = [...this.#verdicts].find(([, { failed }]) => failed) ?? [];
    const path = failing ?? this.#store(row);
    if (failing === undefined && path !== null)
      lines.push(`kept as ${path}, which later checks run first`);
    const reproduce = (path && commandFor(path)) ?? row.reproduce;
    return {
      ...row,
      reproduce,
      stories: row.stories.map((each) =>
        reproduce !== null && each.reproduce === row.reproduce ? { ...each, reproduce } : each,
      ),
      files: [...row.files, ...lines.map(printable)],
      warnings: [...row.warnings, ...warnings.map(printable)],
    };
  }

  /** Returns the path of the file; null if there is no failure, or it cannot be saved. */
  #store({ failure, tally }: SubjectReport): string | null {
    if (failure === null) return null;
    const { scenario } = tally.subject;
    const { seed, plan, ...choices } = repetitionOf(scenario, failure);
    const content = keptFailureText({ seed, faults: writeFaultPlan(scenario, plan), ...choices });
    const path = join(
      this.folder,
      `seed-${seed}-${createHash("sha256").update(content).digest("hex").slice(0, 8)}.json`,
    );
    return existsSync(path) || saveInFolders([{ path, kind: "file", content }]) ? path : null;
  }
}
