import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { cluster } from "./index.js";

const PROCFILE = fileURLToPath(new URL("../../samples/shop/Procfile", import.meta.url));

const shop = (environment: Record<string, string>) =>
  cluster()
    .procfile(PROCFILE, { environment })
    .workload({
      ports: [5000],
      steps: ['PUT /items/{key} {"stock":1}', 'POST /orders {"item":"{key}","buyer":"{value}"}'],
      views: ["GET /items/{key}"],
    });

test("a failed trial names the options that repeat it, and passes after the fix", async () => {
  const { message } = await shop({})
    .check()
    .catch((error) => error);
  expect(message).toMatch(/^two overlapping requests.*shop\.mjs:\d+/s);
  const [, written = ""] = /\.check\((.*)\)/.exec(message) ?? [];
  const options = JSON.parse(written.replace(/(\w+): /g, '"$1": '));
  expect(options).toMatchObject({ trial: expect.stringMatching(/^\d+$/) });
  await expect(shop({}).check(options)).rejects.toThrow(message.split("\n")[0]);
  await expect(shop({ ATOMIC: "1" }).check(options)).resolves.toBeUndefined();
});
