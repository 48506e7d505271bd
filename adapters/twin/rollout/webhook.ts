import { defer, firstValueFrom, retry } from "rxjs";
import type { RolloutEnded } from "../../../core/rollout/index.js";
import { factSentence, HostNames } from "../../../core/view/index.js";
import { chatText, post, reasonOf } from "../../live/index.js";

const RETRIES = 2;

/** Posts the halt of a rollout, in the form of the update service's alerts. Returns why that failed; "" if it didn't. */
export async function postHalt(url: URL, ended: RolloutEnded, retryMs = 2_000): Promise<string> {
  const { kind, ...rollout } = ended;
  const sentence = factSentence({ kind, host: "", data: rollout }, new HostNames());
  const body = JSON.stringify({
    event: "rollout-halted",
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
