import { DrivenRollout } from "../../../core/dashboard/index.js";
import type { Micros } from "../../../core/kernel/index.js";
import {
  type DriverState,
  type HostLook,
  queueOf,
  type RolloutConfig,
  type rolloutDriver,
} from "../../../core/operate/rollout/index.js";
import type { ReleaseProgress } from "../../../core/operate/update-server/index.js";
import { counted, formatDuration } from "../../../core/view/index.js";
import { type Rehearsal, type RehearsalOptions, rehearse } from "../../../sim/twin/index.js";
import type { LiveView } from "../../../viz/live/index.js";
import { liveScreen } from "../../terminal/live-screen.js";

/** Rehearses, with its progress on a terminal. */
export async function rehearseLive(
  looks: readonly HostLook[],
  config: RolloutConfig,
  options: RehearsalOptions,
  json: boolean,
): Promise<Rehearsal> {
  const screen = liveScreen({ enabled: !json });
  await screen.load();
  const rehearsal = rehearse(looks, config, {
    ...options,
    onProgress: (share, runs) =>
      screen.show({ title: `Rehearsing: ${counted(runs, "run")}`, done: share, total: 1 }),
  });
  screen.close();
  return rehearsal;
}

/** Hosts that need attention come first, because a terminal has room for few. */
const ORDER: readonly ReleaseProgress[] = ["failed", "silent", "updating", "waiting", "done"];

/** The table of hosts of `--apply`. It says what the web interface says. */
export class HostTable {
  /** Run this in place of `rolloutDriver`. */
  readonly machine: typeof rolloutDriver;
  readonly #shown: DrivenRollout;
  #state: DriverState | null = null;

  /** @param shown - that of the web interface, if there is one */
  constructor(config: RolloutConfig, shown = new DrivenRollout(config, "")) {
    this.#shown = shown;
    // A live world steps this state in place.
    this.machine = { ...shown.machine, create: (own) => (this.#state = shown.machine.create(own)) };
  }

  view(now: Micros): LiveView {
    const { sentence, counts } = this.#shown.summary(now);
    const { hosts, total } = this.#shown.hosts({ offset: 0, limit: Infinity }, now);
    const byName = new Map(hosts.map((row) => [row.name, row]));
    const queue = this.#state === null ? [] : queueOf(this.#state, now);
    const instant = (this.#state?.config.epoch ?? 0) + now;
    const rows = ORDER.flatMap((standing) =>
      queue.flatMap(({ host: { name }, wave }) => {
        const row = byName.get(name);
        if (row?.standing !== standing) return [];
        const seconds = Math.ceil(((row.until ?? instant) - instant) / 1e6);
        const left = seconds > 0 ? ` (${formatDuration(seconds * 1e6)} left)` : "";
        return [[name, wave === null ? "" : `wave ${wave + 1}`, standing, row.sentence + left]];
      }),
    );
    return { title: sentence, done: counts.done, total, rows };
  }
}
