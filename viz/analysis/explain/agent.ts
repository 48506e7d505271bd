import { MINUTE, type Micros } from "../../../core/kernel/index.js";
import {
  formatDuration,
  HAS,
  type HostView,
  headerHosts,
  IS,
  ITS,
  listNames,
  type Predicate,
  RUNS,
  says,
  textOf,
} from "../../../core/view/index.js";
import type { LoggedFact } from "../timeline/index.js";
import type { Cause, Explanation } from "./explanation.js";
import type { Inquiry } from "./inquiry.js";

/** Returns the OS family of a host; "" for CoreOS, and if the log doesn't say. */
export function familyOf({ timeline }: Inquiry, host: string): string {
  const spec = headerHosts(timeline.header).find((one) => textOf(one, "name") === host);
  return spec === undefined ? "" : textOf(spec, "osFamily");
}

/** Says why a host with Fedora CoreOS has not updated. Zincati reports each new reason to wait. */
export function explainZincati(inquiry: Inquiry, host: HostView): Explanation {
  const { version } = host;
  const state = inquiry.last("zincati.state");
  const waiting = inquiry.last("zincati.waiting");
  const up = inquiry.last("host.up");
  const since = Math.max(up?.seq ?? -1, state?.seq ?? -1);
  const runs = says`still ${RUNS} ${version}`;
  const phase = state !== null && state.seq > (up?.seq ?? -1) ? state.fields.state : "";
  const target = state?.fields.version ?? "";
  const failed = inquiry.last("update.failed");
  if (
    failed !== null &&
    inquiry.lastWith(["host.up"], ({ seq }) => seq < failed.seq)?.data.version === version
  ) {
    const error = failed.fields.message || "the finalization fails";
    const next = "It tries again by itself.";
    return inquiry.explain(runs, says`${ITS} update failed (${error})`, next, failed, waiting);
  }
  if (waiting === null || waiting.seq < since) {
    if (phase === "UpdateAvailable") return installing(inquiry, host, state, target);
    if (phase === "UpdateStaged" || phase === "UpdateFinalized") {
      const staged = says`${HAS} staged ${target}, but ${HAS} not rebooted`;
      return phase === "UpdateStaged"
        ? inquiry.explain(staged, { it: says`${IS} about to ask whether it may` }, "", state)
        : inquiry.onItsWay(staged, SHUTS_DOWN, "", state);
    }
    const next = "Zincati checks when it starts, then about every five minutes.";
    return inquiry.onItsWay(runs, NOT_ASKED, next, up);
  }
  const { earliest } = waiting.data;
  const again = typeof earliest === "number" ? `It tries again at ${inquiry.time(earliest)}.` : "";
  const staged = says`${HAS} staged ${target}, but ${HAS} not rebooted`;
  switch (waiting.fields.rule) {
    case "disabled":
      return inquiry.explain(runs, says`${ITS} updates are disabled`, "", waiting);
    case "lock-release": {
      const why = says`the FleetLock server has not taken back ${ITS} reboot lock`;
      return inquiry.explain(runs, why, "It makes no check for updates before that.", waiting);
    }
    case "no-update": {
      if (typeof earliest === "number") {
        const fault = inquiry.lastAnywhere(["fault.begin"], ({ at }) => at <= waiting.at);
        const next = "It asks again about every five minutes.";
        return inquiry.explain(runs, "the update graph can't be reached", next, fault, waiting);
      }
      const news = inquiry.lastAnywhere(["graph.published"], ({ at }) => at > waiting.at);
      const next = news === null ? "" : "The graph has changed since it first said so.";
      const upToDate = says`${RUNS} ${version}, and the update graph offers it nothing newer`;
      return inquiry.explain(upToDate, "", next, waiting, news);
    }
    case "deploy":
      return inquiry.explain(runs, { it: `could not download ${target}` }, again, waiting);
    case "window":
      return inquiry.explain(staged, says`${ITS} reboot window is closed`, again, waiting);
    case "sessions":
      return inquiry.explain(staged, "a user is logged in", again, waiting);
    case "fleet-lock":
      return waitsForSlot(inquiry, staged, waiting);
    default:
      return inquiry.explain(staged, { it: "could not switch to the new release" }, again, waiting);
  }
}

function waitsForSlot(
  inquiry: Inquiry,
  staged: Predicate,
  waiting: LoggedFact<"zincati.waiting">,
): Explanation {
  const next = "It asks again about every five minutes.";
  const refused = inquiry.lastOfService("fleetlock.refused");
  const asked = inquiry.last("zincati.state");
  if (refused === null || refused.seq < (asked?.seq ?? -1)) {
    return inquiry.explain(staged, "the FleetLock server doesn't answer", next, asked, waiting);
  }
  const seen = new Set<string>();
  const holders: LoggedFact<"fleetlock.granted">[] = [];
  for (const moment of inquiry.back(["fleetlock.granted", "fleetlock.released"], refused.index)) {
    const holder = moment.fields.host;
    if (!seen.has(holder) && moment.kind === "fleetlock.granted") holders.push(moment);
    seen.add(holder);
  }
  const { names } = inquiry.timeline;
  const who = holders.map(({ fields }) => names.ofMachine(fields.host)).join(", ");
  const why =
    holders.length === 0
      ? "the FleetLock server refused it a slot"
      : `${who} had the FleetLock server's slots when it last asked`;
  return inquiry.explain(staged, why, next, ...holders, refused, waiting);
}

/** Says why a host with Bottlerocket has not updated. */
export function explainBottlerocket(inquiry: Inquiry, host: HostView): Explanation {
  const { updateStatus, updateVersion, version } = host;
  const up = inquiry.last("host.up");
  const status = inquiry.last("update.status");
  if (updateStatus === "UPDATED_NEED_REBOOT") {
    const state = says`${HAS} installed ${updateVersion}, but ${HAS} not rebooted`;
    const step = inquiry.last("brupop.step");
    if (step?.fields.step === "staged" && step.seq > (up?.seq ?? -1)) {
      const next = `The drain began at ${inquiry.time(step.at)}.`;
      return inquiry.unlessSoon(
        step,
        state,
        { it: says`${HAS} not finished ${ITS} drain` },
        next,
        status,
        step,
      );
    }
    return inquiry.onItsWay(state, SHUTS_DOWN, "", status);
  }
  if (updateStatus === "DOWNLOADING" || updateStatus === "FINALIZING") {
    return installing(inquiry, host, status, updateVersion);
  }
  const runs = says`still ${RUNS} ${version}`;
  const failed = inquiry.last("bottlerocket.failed");
  if (failed !== null && failed.seq > (up?.seq ?? -1) && inquiry.at - failed.at < FAILS_AGAIN) {
    const { error } = failed.fields;
    const first = inquiry.since(failed, ({ data }) => data.error === error);
    const next = "It tries again about every two minutes.";
    return inquiry.explain(
      runs,
      FAILURES[error] ?? `the updater said ${error}`,
      next,
      first,
      failed,
    );
  }
  const decision = inquiry.last("bottlerocket.decision");
  if (decision === null || decision.seq < (up?.seq ?? -1)) {
    return inquiry.onItsWay(runs, NOT_ASKED, "It does so when it starts.", up);
  }
  const { earliest } = decision.data;
  switch (decision.fields.rule) {
    case "up-to-date": {
      const newest = says`${RUNS} ${version}, the newest version in ${ITS} update repository`;
      const channel = inquiry.lastAnywhere(["service.channel"], ({ seq }) => seq > decision.seq);
      const isNews = channel !== null && inquiry.at - channel.at < LOOKS_AGAIN;
      const next = isNews
        ? `${channel.fields.version} was published since. It looks about every two minutes.`
        : "";
      return inquiry.explain(newest, "", next, decision, isNews ? channel : null);
    }
    case "wave": {
      const next = typeof earliest === "number" ? `Its turn is at ${inquiry.time(earliest)}.` : "";
      return inquiry.explain(runs, says`${ITS} wave has not come yet`, next, decision);
    }
    case "not-published":
      return inquiry.explain(
        runs,
        says`${ITS} update repository has no version for it`,
        "",
        decision,
      );
    default:
      return (
        waitsForTurn(inquiry, runs) ?? installing(inquiry, host, decision, decision.fields.version)
      );
  }
}

/** The update operator takes one node after the other. Null unless it is busy with others. */
function waitsForTurn(inquiry: Inquiry, state: Predicate): Explanation | null {
  const steps = new Map<string, LoggedFact>();
  for (const step of inquiry.back(["brupop.step"]))
    if (!steps.has(step.host)) steps.set(step.host, step);
  const busy = [...steps.values()].filter(
    ({ host, data }) => host !== inquiry.host && data.step !== "idle",
  );
  const [last] = busy;
  if (last === undefined) return null;
  const doing = last.data.step === "staged" ? "to be drained and to reboot" : "to become healthy";
  const why = `the update operator waits for ${listNames(busy.map(({ host }) => host))} ${doing}`;
  return inquiry.unlessSoon(
    last,
    state,
    why,
    `It has waited since ${inquiry.time(last.at)}.`,
    ...busy,
  );
}

const SHUTS_DOWN = { it: says`${IS} shutting down` };
const NOT_ASKED = { it: says`${HAS} not asked for updates since it booted` };

const LOOKS_AGAIN: Micros = 2 * MINUTE;

/** The updater looks every two minutes, and waits as long for an answer. */
const FAILS_AGAIN: Micros = 5 * MINUTE;

const FAILURES: Readonly<Record<string, Cause>> = {
  "no-manifest": says`${ITS} update repository can't be reached`,
  "no-migration": says`${ITS} settings can't be converted for the new version`,
  "download-failed": "the download failed",
  "write-failed": "the new image could not be written",
};

function installing(
  inquiry: Inquiry,
  { version }: HostView,
  since: LoggedFact | null,
  target: string,
): Explanation {
  const next = since === null ? "" : `It began ${formatDuration(inquiry.at - since.at)} ago.`;
  return inquiry.unlessSoon(
    since,
    says`still ${RUNS} ${version}`,
    { it: says`${IS} installing ${target}` },
    next,
    since,
  );
}
