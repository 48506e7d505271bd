import { HOUR, MINUTE, type Micros, SECOND } from "../../../../core/kernel/index.js";
import { formatDuration, shortened, textOf } from "../../../../core/view/index.js";
import { withoutSecrets } from "../../../../sim/secrets/index.js";
import type { Recorder } from "./recorder.js";

/** A command that sends no request for so long is taken to hang. */
const SILENCE_MAX: Micros = 3 * MINUTE;
const TIME_MAX: Micros = HOUR;
/** Each keeps its rows in memory. */
const CALLS_MAX = 5000;
/** The frames of tables, and blanks. */
const DECORATION = /[\s\u2500-\u257f]+/g;
const LAST_LINES = 3;
const LINE_LENGTH_MAX = 160;

/** Runs the user's command on the client's host, in the project's folder. Null if it succeeds, and otherwise how it has ended. */
export async function runCommand(recorder: Recorder, command: string): Promise<string | null> {
  const { client } = recorder;
  const { run, node } = client.process;
  const [folder = "."] = run.simulation.scenario.procfile?.folders ?? [];
  const [stop, beganAt] = [new AbortController(), client.now];
  const lines: string[] = [];
  let ending: string | null | undefined;
  const obstacle = run.shell(node, {
    command: `cd -- "$ORRERY_PROJECT" || exit\n${command}`,
    environment: { HOME: "/tmp", ORRERY_PROJECT: folder },
    limit: 2 * TIME_MAX,
    isUnlimited: true,
    signal: stop.signal,
    onFact(kind, data) {
      const text = textOf(data, "text").replace(DECORATION, " ").trim();
      if (text !== "") lines.push(text);
      if (lines.length > LAST_LINES) lines.shift();
      if (kind === "program.ended" && ending === undefined)
        ending = data.code === 0 ? null : `has ended with ${data.signal ?? `status ${data.code}`}`;
    },
  });
  if (obstacle !== null) return `cannot run, because ${obstacle}`;
  recorder.latestAt = beganAt;
  while (ending === undefined && recorder.failure === null && !recorder.isClosed) {
    await client.sleep(SECOND / 4);
    const limits: readonly (readonly [isReached: boolean, text: string])[] = [
      [
        client.now > recorder.latestAt + SILENCE_MAX,
        `${formatDuration(SILENCE_MAX)} without a request`,
      ],
      [client.now > beganAt + TIME_MAX, formatDuration(TIME_MAX)],
      [recorder.calls >= CALLS_MAX, `${CALLS_MAX} requests`],
    ];
    const [, limit] = limits.find(([isReached]) => isReached) ?? [];
    if (limit !== undefined && ending === undefined) ending = `was stopped after ${limit}`;
  }
  stop.abort();
  await recorder.close();
  const last = lines
    .map((line) => `"${shortened(withoutSecrets(client.hide(line)), LINE_LENGTH_MAX)}"`)
    .join(", ");
  return ending ? `${ending}${last && `. Its last lines: ${last}`}` : null;
}
