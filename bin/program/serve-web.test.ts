import { expect, test } from "vitest";
import { send } from "../../adapters/protocols/web/testing/client.js";
import { orrery, scratch, start } from "../testing/program.js";

const { at } = scratch();
const SERVE = ["serve", "update/groups", "--port", "0", "--update-port", "0"];

test("the link of serve --web lets an admin change the cluster, and the log verifies", async () => {
  const { child, ended } = start(...SERVE, "--web", "--out", at("web.orlog"));
  const [, url = "", token = ""] = await new Promise<string[]>((resolve, reject) => {
    child.stderr?.on("data", (text: string) => {
      const link = /(http:\S+)\/#token=(\S+)/.exec(text);
      if (link !== null) resolve(link);
    });
    void ended.then(({ err }) => reject(new Error(err)));
  });
  const post = async (route: string, body: unknown): Promise<number> =>
    (await send(url, `POST /ui/${route}`, { token, body })).status;
  const { json } = await send(url, "GET /ui/overview", { token });
  expect(json).toMatchObject({ mode: "simulation", cluster: { speed: 20 } });
  expect(await post("change", { kind: "steer-rollout", rollout: 1, action: "pause" })).toBe(200);
  expect(await post("control", { words: ["stop"] })).toBe(400);
  expect(await post("control", { words: ["crash", "web-1"] })).toBe(200);
  child.kill("SIGINT");
  expect((await ended).code).toBe(0);
  expect((await orrery("verify", at("web.orlog"))).code).toBe(0);
});

test("a bad address for the page ends serve with code 2", async () => {
  const { code, err } = await orrery(...SERVE, "--web-listen", "70000");
  expect([code, err]).toEqual([2, expect.stringContaining("HOST:PORT or PORT")]);
});
