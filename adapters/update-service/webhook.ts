import { filter } from "rxjs";
import type { Activity, ServerState } from "../../core/operate/update-server/index.js";
import { chatText, post, reasonOf } from "../live/index.js";
import { rolloutJson } from "./admin/index.js";
import { type BackgroundTask, repeated } from "./background.js";
import type { ServicePort } from "./port.js";
import { utcOf } from "./utc.js";

interface WebhookOptions {
  readonly url: string | URL;
  /** The address of the web interface, without a token. */
  readonly pageUrl: string | URL;
  /** The wait before the first retry. */
  readonly retryMs?: number;
}

const RETRY_MS_MAX = 300_000;

const ALERTS: ReadonlySet<Activity["kind"]> = new Set(["rollout-halted", "rollout-stalled"]);

/** Posts each halt and stall, and each halt that ends by itself, in order and at least once. The log records how far it has got. */
export function notifyWebhook(
  port: ServicePort,
  { url, pageUrl, retryMs = 1_000 }: WebhookOptions,
): BackgroundTask {
  /** If the log cannot be written, only the mark is tried again. */
  let sent: Activity | undefined;
  const postAlerts = async (closed: AbortSignal): Promise<void> => {
    for (
      let alert = nextAlert(port.state);
      alert !== undefined && !closed.aborted;
      alert = nextAlert(port.state)
    ) {
      // After a failed write, another entry can get the same number.
      if (alert.id === sent?.id && alert.at === sent.at) {
        const change = { kind: "mark-notified", activity: alert.id } as const;
        const result = await port.ask({ kind: "change", change, author: "webhook" });
        if (!result.ok) throw new Error(result.message);
        continue;
      }
      await post(url, "application/json", messageOf(port.state, alert, pageUrl), closed).catch(
        (error) => {
          throw new Error(
            `Cannot notify the webhook at ${new URL(url).host}: ${reasonOf(error)}. The service keeps trying.`,
          );
        },
      );
      sent = alert;
    }
  };
  const news = port.facts.pipe(
    filter(({ kind }) => kind === "server.rollout" || kind === "server.reboots-stalled"),
  );
  return repeated({ retryMs, intervalMs: RETRY_MS_MAX }, postAlerts, news);
}

function nextAlert(state: ServerState): Activity | undefined {
  return state.activity.find((entry, index) => {
    if (entry.id <= state.notified) return false;
    if (isOwnResume(entry)) return !resumesWith(entry, state.activity[index - 1]);
    return ALERTS.has(entry.kind) && !isEcho(state, entry);
  });
}

const isOwnResume = ({ kind, author }: Activity): boolean =>
  kind === "rollout-resumed" && author === null;

/** The groups of a release resume in a row, and only the first is posted. */
const resumesWith = ({ appId, version }: Activity, before: Activity | undefined): boolean =>
  before !== undefined &&
  isOwnResume(before) &&
  before.appId === appId &&
  before.version === version;

/** The halt of a release is posted once, and not for each group that stops with it. */
function isEcho({ rollouts, apps }: ServerState, { kind, rollout, at }: Activity): boolean {
  const { appId = "", version = "", haltReason } = rollouts.get(rollout ?? -1) ?? {};
  const haltedAt = apps.get(appId)?.stops?.get(version)?.at;
  return kind === "rollout-halted" && haltReason === "other-group" && at === haltedAt;
}

function messageOf(state: ServerState, alert: Activity, pageUrl: string | URL): string {
  const rollout = state.rollouts.get(alert.rollout ?? -1);
  const page = alert.rollout === undefined ? "#/reboots" : `#/rollout?id=${alert.rollout}`;
  const url = new URL(page, pageUrl).href;
  return JSON.stringify({
    id: alert.id,
    event: alert.kind,
    created_ts: utcOf(state, alert.at),
    text: `Orrery: ${chatText(alert.text)}. ${url}`,
    url,
    rollout: rollout === undefined ? null : rolloutJson(state, rollout),
  });
}
