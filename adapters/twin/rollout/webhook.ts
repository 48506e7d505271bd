import { defer, firstValueFrom, retry } from "rxjs";
import type { RolloutEnded, RolloutFact } from "../../../core/operate/rollout/index.js";
import { formatDuration } from "../../../core/text/words/index.js";
import { factSentence, HostNames } from "../../../core/view/index.js";
import { withoutSecrets, withoutUrlSecrets } from "../../../sim/secrets/index.js";
import { chatText, post, reasonOf } from "../../live/index.js";
import { STALLED_AFTER, type Wait } from "./stalls.js";

const RETRIES = 2;

/** The text names so many waits, the latest ones. */
const WAITS_MAX = 3;

/** What a webhook is told. */
export interface Notice {
  readonly event: `rollout-${RolloutEnded["outcome"] | "stalled" | "error"}`;
  readonly sentence: string;
  readonly rollout: object;
}

function sentenceOf({ kind, ...data }: RolloutFact): string {
  return factSentence({ kind, host: "", data }, new HostNames());
}

const titleOf = (version: string): string => `the rollout${version && ` of ${version}`}`;

export function endNotice(ended: RolloutEnded): Notice {
  const { kind: _, ...rollout } = ended;
  return { event: `rollout-${ended.outcome}`, sentence: sentenceOf(ended), rollout };
}

/** For a command that ends without a last fact of the controller. */
export function errorNotice(
  outcome: "refused" | "error",
  version: string,
  message: string,
): Notice {
  // A refusal may quote the URL of an image, whose login and query don't belong in a chat.
  const detail = withoutSecrets(withoutUrlSecrets(message));
  const verb = outcome === "refused" ? "was refused" : "ended with an error";
  const sentence = `${titleOf(version)} ${verb}: ${detail.replace(/\.$/, "")}`;
  return { event: `rollout-${outcome}`, sentence, rollout: { outcome, version, detail } };
}

export function stallNotice(version: string, waits: readonly Wait[]): Notice {
  const stalled = `${titleOf(version)} has made no progress for ${formatDuration(STALLED_AFTER)}`;
  const waiting = waits.map(({ host, reason, detail }) => ({ host, reason, detail }));
  return {
    event: "rollout-stalled",
    sentence: [stalled, ...waits.slice(-WAITS_MAX).map(sentenceOf)].join("; "),
    rollout: { version, waiting },
  };
}

/** Posts a notice in the form of the update service's alerts. Returns why that failed; "" if it didn't. */
export async function postNotice(url: URL, notice: Notice, retryMs = 2_000): Promise<string> {
  const { event, sentence, rollout } = notice;
  const body = JSON.stringify({
    event,
    created_ts: new Date().toISOString(),
    text: `Orrery: ${chatText(sentence)}.`,
    rollout,
  });
  const attempt = defer(() => post(url, "application/json", body, new AbortController().signal));
  return firstValueFrom(attempt.pipe(retry({ count: RETRIES, delay: retryMs }))).then(
    () => "",
    (error: unknown) => `Cannot notify the webhook at ${url.host}: ${reasonOf(error)}.`,
  );
}
