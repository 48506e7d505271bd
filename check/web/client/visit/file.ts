/** Sends the requests of `--tests`: those of a command, or those of a HAR file. */

import { type Micros, SECOND } from "../../../../core/kernel/index.js";
import { shortened } from "../../../../core/view/index.js";
import { outside, unwatched } from "../../../../sim/programs/runtime/index.js";
import { withoutSecrets } from "../../../../sim/secrets/index.js";
import type { Client } from "../../../client/index.js";
import { hasStatusBetween, isFromApplication, type Reply } from "../../../client/index.js";
import { type Call, type Recorder, runCommand } from "../recording/index.js";
import { isPassword } from "./fields.js";
import { type Har, readHar, visitFileOf } from "./har.js";
import { textOf } from "./places.js";
import { Browser, isAsRecorded, isRead, type Step, Visit } from "./visit.js";

/** How `--tests` has ended, if it has failed. */
export interface Ending {
  readonly problem: string;
  /** The same without its subject. */
  readonly how: string;
  /** Whether a file has not been replayed to its end. A command's failure may be that of a single test. */
  readonly isFatal: boolean;
}

/** A worker or an index may need some seconds, as it had while the user was reading. */
const PAUSES: readonly Micros[] = [SECOND / 2, SECOND, 2 * SECOND, 4 * SECOND];
/** A shorter text may be in a page by chance. */
const TEXT_LENGTH_MIN = 6;

/** A thread makes many runs of one check. */
const files = new Map<string, Har | string>();

function harAt(path: string): Har | string {
  if (!files.has(path)) outside(() => unwatched(() => files.set(path, readHar(path))));
  return files.get(path) ?? "";
}

export async function runTests(recorder: Recorder, tests: string): Promise<Ending | null> {
  const [folder = "."] = recorder.client.process.run.simulation.scenario.procfile?.folders ?? [];
  const path = outside(() => visitFileOf(tests, folder));
  if (path === undefined) {
    const how = await runCommand(recorder, tests);
    return how === null ? null : { problem: `the command of --tests ${how}`, how, isFatal: false };
  }
  const har = harAt(path);
  const how = typeof har === "string" ? har : await replay(recorder, har);
  await recorder.close();
  return how === null ? null : { problem: `${tests} ${how}`, how, isFatal: true };
}

const nameOf = ({ method, url }: Step): string => `${method} ${shortened(withoutSecrets(url), 80)}`;

function said(client: Client, reply: Reply): string {
  const location = reply.headers?.location;
  if (location !== undefined) return `${reply.status} to ${withoutSecrets(client.hide(location))}`;
  return reply.status !== undefined && /^\s*</.test(reply.body)
    ? `${reply.status}`
    : client.quote(reply, 80);
}

/** Null if all requests had their recorded effect. A status alone does not show that, so each page must also have what the user had typed. */
async function replay(recorder: Recorder, { requests, gaps }: Har): Promise<string | null> {
  const { client } = recorder;
  const [visit, browser] = [new Visit(), new Browser()];
  const transport = (call: Call): Promise<Reply> => recorder.send(call);
  const typed = new Set<string>();
  let firstDifference = "";
  for (const gap of gaps) recorder.gaps.add(gap);
  for (const { port, ...request } of requests) {
    const [first] = recorder.servers;
    if (recorder.isClosed || first === undefined) break;
    // The user may have visited the application at any port.
    const server = client.target(first, { location: `//localhost:${port}` })?.server ?? first;
    const step = visit.add(request);
    const lackedBy = (reply: Reply): string | undefined =>
      [...typed].find((text) => step.text.includes(text) && !textOf(reply).includes(text));
    let reply = await visit.send(step, server, browser, transport);
    for (const pause of PAUSES) {
      const isEarly = isRead(step) && (!isFromApplication(reply) || lackedBy(reply) !== undefined);
      if (!isEarly && reply.outcome !== "closed") break;
      await client.sleep(pause);
      reply = await visit.send(step, server, browser, transport);
    }
    const lacking = isRead(step) ? lackedBy(reply) : undefined;
    const what = !isAsRecorded(step, reply)
      ? `got ${said(client, reply)}, and in the recording ${said(client, step.reply)}`
      : lacking &&
        `does not show "${shortened(client.hide(lacking), 40)}", as it did in the recording`;
    const difference = what && `request ${step.index + 1}, ${client.hide(nameOf(step))}, ${what}`;
    // A request that had failed for the user has prepared nothing.
    if (difference && hasStatusBetween(step.reply, 200, 399)) {
      if (lacking !== undefined || !isRead(step))
        return `does not fit the application: ${difference}${firstDifference}. Each run begins with empty databases, so the visit must create all that it uses`;
      firstDifference ||= `. Before that, ${difference}`;
      recorder.gaps.add(`in the replay, ${difference}`);
    }
    for (const field of isRead(step) ? [] : visit.typedIn(step))
      if (field.place === "body" && !isPassword(field) && field.value.length >= TEXT_LENGTH_MIN)
        typed.add(field.value);
  }
  return null;
}
