import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, test } from "vitest";
import type { ObserveStimulus } from "../../../core/operate/observe/index.js";
import { EtcdV2Client } from "../../clients/etcd/index.js";
import { ObserveV2Performer } from "./v2.js";

const leaf = (key: string, modifiedIndex: number) => {
  return { key, value: "v", modifiedIndex, createdIndex: modifiedIndex };
};

/** Replies as etcd does: to a read, to the first poll of a watch, and never to the second. */
function replyTo(url: string): object | null {
  if (url.includes("waitIndex=8")) {
    return { action: "delete", node: { key: "/a", dir: true, modifiedIndex: 9, createdIndex: 3 } };
  }
  if (url.includes("wait=true")) return null;
  const nodes = [
    { key: "/a", dir: true, nodes: [leaf("/a/2", 5), leaf("/a/1", 4)] },
    leaf("/b", 6),
  ];
  return { action: "get", node: { dir: true, nodes } };
}

test("deleting a directory of the v2 API is a delete of each key in it", async () => {
  const authorizations = new Set<string | undefined>();
  const server = createServer((request, response) => {
    authorizations.add(request.headers.authorization);
    const reply = replyTo(request.url ?? "");
    if (reply === null) return;
    response.setHeader("x-etcd-index", "7");
    response.setHeader("x-etcd-cluster-id", "c1");
    response.end(JSON.stringify(reply));
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const user = { name: "reader", password: "s3cret" };
  const client = new EtcdV2Client({ endpoints: [endpoint], user });
  const performer = new ObserveV2Performer(client, 100);
  const heard: ObserveStimulus[] = [];
  const until = (kind: ObserveStimulus["kind"], start: (answer: typeof push) => void) =>
    new Promise<void>((resolve) => {
      start((stimulus) => {
        push(stimulus);
        if (stimulus.kind === kind) resolve();
      });
    });
  const push = (stimulus: ObserveStimulus): void => void heard.push(stimulus);
  const range = { kind: "range", id: 1, prefix: "/", after: null, revision: 0, limit: 10 } as const;
  await until("range-page", (answer) => performer.perform(range, answer));
  const watch = { kind: "watch", id: 2, prefix: "/", startRevision: 8 } as const;
  await until("watch-events", (answer) => performer.perform(watch, answer));
  performer.close();
  client.close();
  server.closeAllConnections();
  await new Promise((resolve) => server.close(resolve));
  expect(heard).toMatchObject([
    {
      kind: "range-page",
      cluster: "c1",
      revision: 7,
      pairs: [{ key: "/a/1" }, { key: "/a/2" }, { key: "/b" }],
    },
    { kind: "watch-created", revision: 7 },
    {
      kind: "watch-events",
      changes: [
        { type: "delete", key: { key: "/a/1" }, revision: 9 },
        { type: "delete", key: { key: "/a/2" }, revision: 9 },
      ],
    },
  ]);
  expect([...authorizations]).toEqual([`Basic ${Buffer.from("reader:s3cret").toString("base64")}`]);
});
