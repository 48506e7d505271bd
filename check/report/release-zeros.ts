import { compareNames, counted, listNames } from "../../core/view/index.js";
import type { Scenario } from "../../sim/scenario/index.js";
import type { Tally } from "../search/index.js";
import type { Zero } from "./zeros.js";

/** The name in `accept`. */
const NAME = "releases";

/**
 * Releases that were offered, and that no host has booted.
 *
 * @param isImplied - whether `cluster()` has set the update up, so that all hosts should take it
 */
export function releaseZeros({ subject: { scenario }, tested }: Tally, isImplied: boolean): Zero[] {
  const { runs, releases = [] } = tested;
  const when = runs === 1 ? "the run" : `any of ${counted(runs, "run")}`;
  return releases.flatMap(({ version, hosts }): Zero | [] => {
    if (scenario.allowUntested?.includes(version)) return [];
    if (hosts.length === 0) {
      const text = `no host booted the release ${version} in ${when}; ${isImplied ? IMPLIED_ADVICE : OWN_ADVICE}`;
      // A channel may begin with a release that is only there for other hosts.
      const isWanted =
        isPublished(scenario, version) || releases.every(({ booted }) => booted === 0);
      return { name: NAME, text, isOpen: isImplied || (isWanted && mayBoot(scenario, version)) };
    }
    const left = isImplied ? hostsLeft(scenario, hosts) : [];
    if (left.length === 0) return [];
    const text = `${listNames(left)} did not boot the release ${version} in ${when}; check that the run is long enough, and that nothing keeps the reboot lock`;
    return { name: NAME, text, isOpen: false };
  });
}

const IMPLIED_ADVICE =
  "check that it is newer than the hosts' version, that they may reboot, and that the run is long enough";

const OWN_ADVICE =
  'hosts need a reboot strategy, such as reboot: { strategy: "etcd-lock" }, and a run that outlasts their next check for updates';

const isPublished = ({ timeline }: Scenario, version: string): boolean =>
  timeline.some(({ action }) => action.kind === "publish" && action.version === version);

/** A test of a release with one of these defects wants to see that no host comes up with it. */
const NEVER_BOOTS: readonly string[] = [
  "panic-on-boot",
  "hang-on-boot",
  "damaged-image",
  "install-fails",
];

const mayBoot = ({ releases }: Scenario, version: string): boolean =>
  !releases.some(
    (release) =>
      release.version === version && release.defects.some(({ kind }) => NEVER_BOOTS.includes(kind)),
  );

function hostsLeft({ hosts }: Scenario, updated: readonly string[]): string[] {
  return hosts
    .map(({ name }) => name)
    .filter((name) => !updated.includes(name))
    .sort(compareNames);
}
