import { mainFailureOf, type Tally } from "../../search/index.js";
import { inReportOrder } from "../findings.js";
import { isSearch, type ProgramSearch } from "../limits.js";
import { type Remedy, tryRemedies } from "../remedies.js";

/** After a failed rehearsal, tries more careful policies. */
export class RemedyPhase {
  readonly #tried = new Map<Tally, readonly Remedy[]>();

  constructor(private readonly search: ProgramSearch) {}

  /** Undefined if none was tried. */
  triedFor(tally: Tally): readonly Remedy[] | undefined {
    return this.#tried.get(tally);
  }

  async run(): Promise<undefined> {
    const { search } = this;
    const { again, limits, found } = search;
    for (const tally of found.tallies) {
      const findings = inReportOrder(search.findingsOf(tally));
      const failure = tally.firstFailed && mainFailureOf({ findings });
      const mayTry = isSearch(limits) || tally.subject.scenario.pods !== undefined;
      if (!mayTry || again === null || failure === null) continue;
      const remedies = await tryRemedies(again, tally.subject, failure, limits.signal);
      if (remedies.length === 0) continue;
      this.#tried.set(tally, remedies);
      search.setDoubts(tally, null);
    }
  }
}
