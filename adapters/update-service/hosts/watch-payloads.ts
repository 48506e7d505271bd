import { filter } from "rxjs";
import {
  appScopes,
  type ReleaseRecord,
  type ServerState,
} from "../../../core/operate/update-server/index.js";
import { type BackgroundTask, repeated } from "../background.js";
import type { ServicePort } from "../port.js";
import type { PayloadFolder } from "./payload-folder.js";
import { glanceAt } from "./usable.js";

const INTERVAL_MS = 5_000;

/** The releases to which a channel or a group may send hosts. */
function* offered(state: ServerState): Generator<readonly [appId: string, ReleaseRecord]> {
  for (const { app, records } of appScopes(state)) {
    const ids = new Set([
      ...[...app.channels.values()].flatMap(({ packageId, floors }) => [packageId, ...floors]),
      ...[...app.groups.values()].map(({ steering }) => steering?.pinned),
    ]);
    for (const [id, release] of records.releases) if (ids.has(id)) yield [app.id, release];
  }
}

/**
 * Withholds each release while its files are missing or unusable, as after a takeover by a process whose shared folder is not
 * mounted. That is a change in the log, because the machine reads no files. The task's problem names the files.
 */
export function watchPayloads(
  port: ServicePort,
  payloads: PayloadFolder | undefined,
): BackgroundTask {
  const look = async (closed: AbortSignal): Promise<void> => {
    const problems: string[] = [];
    for (const [appId, { spec, isWithheld: was = false }] of [...offered(port.state)]) {
      const flaw = await glanceAt(spec, port.state.apps.get(appId)?.spec.dialect, payloads);
      const isWithheld = flaw !== null && !flaw.isTolerated;
      if (flaw !== null) {
        const effect = isWithheld ? "is offered to no host" : "will fail on real hosts";
        problems.push(`${spec.version} ${effect}, because ${flaw.what}. ${flaw.advice}.`);
      }
      if (isWithheld === was || closed.aborted) continue;
      const change = { kind: "withhold-release", appId, releaseId: spec.id, isWithheld } as const;
      await port.ask({ kind: "change", change, author: "orrery" });
    }
    if (problems.length > 0) throw new Error(problems.join(" "));
  };
  const changes = port.facts.pipe(filter(({ kind }) => kind === "server.changed"));
  return repeated({ intervalMs: INTERVAL_MS, retryMs: INTERVAL_MS / 10 }, look, changes);
}
