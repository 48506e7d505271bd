import type { Micros } from "../kernel/index.js";
import {
  type DriverState,
  failureOf,
  isObserved,
  isPaused,
  isSilent,
  leftBecause,
  type Note,
  type Place,
  standingOf,
} from "../operate/rollout/index.js";
import type { ReleaseProgress } from "../operate/update-server/index.js";
import { type Wait, waitCause, waitSentence } from "../rules/waits/index.js";

type Host = Place["host"];

/** Where a host of a driven rollout stands. One that doesn't answer is silent, unless its update explains that. */
export function drivenStanding(state: DriverState, host: Host, now: Micros): ReleaseProgress {
  const standing = standingOf(state, host);
  if (failureOf(state, host) !== null) return "failed";
  if (standing === "updating") return isSilent({ state, now }, host) ? "silent" : standing;
  if (host.silence !== null) return "silent";
  return standing === "done" ? standing : "waiting";
}

const PHASES: Readonly<Partial<Record<Note["phase"], string>>> = {
  installing: "Installs the release",
  installed: "Is about to reboot",
  rebooting: "Reboots, and then its health is checked",
};

/** What a host does, and until when on the driver's clock. */
type Doing = readonly [sentence: string, until?: Micros | null];

const waitsFor = (wait: Wait): Doing => [waitSentence(wait), wait.until ?? null];

/** Says what each host of a queue does, or why it waits. */
export function doings(
  state: DriverState,
  queue: readonly Place[],
  now: Micros,
): (place: Place) => Doing {
  const busy = state.hosts
    .filter((host) => !isObserved(state, host))
    .filter((host) => standingOf(state, host) === "updating" || host.silence !== null)
    .filter((host) => !isSilent({ state, now }, host))
    .map(({ name }) => name);
  const next = queue.find(({ turn }) => turn !== null)?.host;
  return ({ host, turn }) => {
    const [standing, failure] = [standingOf(state, host), failureOf(state, host)];
    if (failure !== null) {
      const after = standing === "updating" ? ", and is on its way back" : "";
      return [`Has failed${after}: ${failure.detail}`];
    }
    if (drivenStanding(state, host, now) === "silent") {
      return host.silence
        ? waitsFor({ rule: "answer", detail: host.silence.error })
        : ["Its step does not end"];
    }
    if (standing === "left") return [`Is left out, because ${leftBecause(state, host)}`];
    if (standing === "done" && host.soak.unhealthy !== null)
      return waitsFor({ rule: "health", detail: host.soak.unhealthy.detail });
    if (standing === "done" && state.config.back) return [`Runs ${host.status?.version}`];
    if (standing === "unknown") return ["Has not answered yet"];
    if (standing === "done")
      return [state.config.version === "" ? "Needs no reboot" : `Runs ${state.config.version}`];
    if (turn === null) return updateOf(state, host);
    if (host.node?.gaveUp != null) return [`Is left out, because ${host.node.gaveUp}`];
    if (state.ending?.host === host.name) return [`Is not updated: ${state.ending.detail}`];
    if (state.ending !== null) return ["Is not updated, because the rollout has stopped"];
    if (isPaused(state)) return waitsFor({ rule: "rollout-paused" });
    if (turn.at === Infinity) return [`Is left out, because ${waitCause({ rule: "in-no-wave" })}`];
    if (turn.holders !== undefined) return waitsFor({ rule: "soak", holders: turn.holders });
    if (turn.at > now) {
      // A period or a throttle only says when the next host may begin.
      const isOwn = turn.reason !== "period" && state.config.policy.throttle === null;
      return waitsFor({ rule: turn.reason, until: isOwn || host === next ? turn.at : null });
    }
    if (host.waiting !== null) return updateOf(state, host);
    if (host.status?.etcd?.role === "leader" && (host !== next || busy.length > 0))
      return waitsFor({ rule: "leader" });
    const max = state.config.policy.maxReboots;
    return waitsFor(
      busy.length < max ? { rule: "turn" } : { rule: "max-reboots", holders: busy, max },
    );
  };
}

function updateOf(state: DriverState, host: Host): Doing {
  const { waiting, pending, note } = host;
  const { healthySince } = host.trial;
  if (state.stage === "ended") return ["Was left in the middle of its update"];
  if (pending === "go-back") return ["Is being disarmed"];
  if (waiting === null) {
    const phase = pending === "install" ? "installing" : (note?.phase ?? "prepared");
    return [PHASES[phase] ?? "Begins its update"];
  }
  const { reason, detail } = waiting;
  const provenAt = healthySince === null ? null : healthySince + state.config.policy.healthyFor;
  const until = reason === "window" ? host.dueAt : reason === "health" ? provenAt : null;
  return waitsFor({ rule: reason, detail, until });
}
