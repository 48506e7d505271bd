import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import type { RolloutEnded } from "../../../core/operate/rollout/index.js";
import { endNotice, errorNotice, postNotice, stallNotice } from "./webhook.js";

const ROLLOUT = {
  outcome: "halted",
  cause: "failed-late",
  host: "h2",
  detail: "<!channel> is down",
  version: "2",
  done: 1,
  hosts: 3,
} as const;
const ENDED: RolloutEnded = { kind: "rollout.ended", ...ROLLOUT };

/** A webhook on loopback that replies with these statuses, and then with 200. For 0 it drops the connection. */
async function webhook(...statuses: number[]) {
  const posts: object[] = [];
  const server = createServer(async (request, response) => {
    const { method, url, headers } = request;
    posts.push({ method, url, type: headers["content-type"], body: await json(request) });
    const status = statuses.shift() ?? 200;
    if (status === 0) response.destroy();
    else response.writeHead(status).end();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  return { posts, url: new URL(`http://127.0.0.1:${port}/hooks/secret`) };
}

test("a halt is posted once, with its fields and a sentence that is safe for a chat", async () => {
  const { posts, url } = await webhook();
  expect(await postNotice(url, endNotice(ENDED), 1)).toBe("");
  const body = {
    event: "rollout-halted",
    created_ts: expect.stringMatching(/^\d{4}-.*Z$/),
    text: expect.stringMatching(/^Orrery: .*h2.*&lt;!channel&gt; is down/),
    rollout: ROLLOUT,
  };
  expect(posts).toEqual([{ method: "POST", url: "/hooks/secret", type: "application/json", body }]);
});

test("the same post is sent again after an error or a lost connection", async () => {
  const { posts, url } = await webhook(503, 0);
  expect(await postNotice(url, endNotice(ENDED), 1)).toBe("");
  expect(posts).toEqual([posts[0], posts[0], posts[0]]);
});

test("the third failure is reported, without the secret path", async () => {
  const { posts, url } = await webhook(500, 500, 500);
  const problem = await postNotice(url, endNotice(ENDED), 1);
  expect(problem).toMatch(new RegExp(`^Cannot notify the webhook at ${url.host}: .*500`));
  expect(problem).not.toContain("secret");
  expect(posts).toHaveLength(3);
});

test("a stall names what the hosts wait for", () => {
  const wait = { host: "a", reason: "drain", detail: "db stays" } as const;
  expect(stallNotice("2", [{ kind: "rollout.waiting", ...wait, delay: 0 }])).toEqual({
    event: "rollout-stalled",
    sentence: expect.stringMatching(/of 2 has made no progress for 30.*; a waited.*db stays$/),
    rollout: { version: "2", waiting: [wait] },
  });
});

test("a refusal quotes a URL without its secrets", () => {
  const { sentence } = errorNotice("refused", "2", 'found "https://me:pw@os.test/2?sig=x".');
  expect(sentence).toBe('the rollout of 2 was refused: found "https://os.test/2"');
});
