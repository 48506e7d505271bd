import { FolderStorage, StoredService } from "../../adapters/update-service/index.js";
import { HOUR } from "../../core/kernel/index.js";
import type { OmahaEvent } from "../../core/models/update/index.js";
import { type Change, firstChanges } from "../../core/operate/update-server/index.js";
import { byAda, FLATCAR, omaha } from "../../core/operate/update-server/testing/questions.js";

/**
 * Writes two days of a service with at least six hosts, and leaves it running. In file 1, 2.0.0 reaches all hosts. In file 2,
 * 3.0.0 halts and is aborted. Then 3.0.1 stalls, because web-3 and web-4 never come back.
 *
 * @param pass - moves `Date.now` on by so many minutes
 */
export async function troubledService(
  path: string,
  count: number,
  pass: (minutes: number) => void,
): Promise<StoredService> {
  let service = await open(path);
  const change = async (author: string, ...changes: Change[]) => {
    for (const change of changes) await service.ask({ kind: "change", change, author });
  };
  const send = (hosts: readonly number[], version: string, event?: OmahaEvent) => {
    pass(1);
    return Promise.all(
      hosts.map((n) => {
        const question = omaha(String(n).padStart(32, "f"), version, event, version);
        const alias = n === 6 ? "<img src=x>\u001b[2J" : `web-${n}`;
        return service.ask({ ...question, contact: { ...question.contact, alias } });
      }),
    );
  };
  // The service's own ticks follow the real clock.
  const idle = async (minutes: number) => {
    for (let left = minutes; left > 0; left -= 5) {
      pass(5);
      await service.ask({ kind: "tick" } as never);
    }
  };
  const publish = (version: string) => [FLATCAR.release(version), FLATCAR.publish(version)];
  const all = Array.from({ length: count }, (_, index) => index + 1);
  await change("ada", ...firstChanges(), FLATCAR.policy({ maxUpdatesPerPeriod: count }));
  await send(all, "1.0.0");
  await change("ada", ...publish("2.0.0"));
  await send(all, "1.0.0");
  for (const type of [13, 14, 3]) await send(all, "1.0.0", { type, result: 1 });
  await send(all, "2.0.0", { type: 3, result: 2, previousVersion: "1.0.0" });
  // A release whose hosts all fall silent is not done.
  for (let hour = 0; hour < 22; hour++) {
    await idle(55);
    pass(4);
    await send(all, "2.0.0");
  }
  await service.close();

  service = await open(path);
  const careful = FLATCAR.policy({
    maxUpdatesPerPeriod: 2,
    halt: { failures: 2 },
    updateTimeout: HOUR,
    keepsPlaces: true,
  });
  await change("bea", careful, ...publish("3.0.0"));
  await send(all, "2.0.0");
  await send([1, 2], "2.0.0", { type: 3, result: 0, errorCode: 10 });
  await send(all, "2.0.0");
  await idle(60);
  await change("cem", { kind: "steer-rollout", rollout: 2, action: "abort" }, ...publish("3.0.1"));
  await send([3, 4], "2.0.0");
  await send([3, 4], "2.0.0", { type: 3, result: 1 });
  await idle(30);
  await send(all.slice(4), "2.0.0");
  await idle(180);
  return service;
}

/** A release that has failed once in each of two groups. */
export async function haltedInTwoGroups(path: string): Promise<StoredService> {
  const service = await open(path);
  const { appId, group } = FLATCAR;
  const second = { ...group, id: "second", name: "second", track: "second" };
  const changes = [...firstChanges(), { kind: "put-group", appId, group: second } as const];
  for (const change of [...changes, FLATCAR.release("2.0.0"), FLATCAR.publish("2.0.0")])
    await service.ask(byAda(change));
  for (const [host, track] of Object.entries({ a: "stable", b: "second" })) {
    for (const question of [
      omaha(host, "1.0.0"),
      omaha(host, "1.0.0", { type: 3, result: 0, errorCode: 10 }),
    ])
      await service.ask({ ...question, request: { ...question.request, track } });
  }
  return service;
}

function open(path: string): Promise<StoredService> {
  const options = { zones: () => null, keepBytes: Infinity, warn() {}, onLost() {} };
  return StoredService.open(new FolderStorage(path), options);
}
