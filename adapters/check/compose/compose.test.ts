// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are variables of Compose
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { scratch } from "../../../bin/testing/program.js";
import { formatDiagnostic } from "../../../core/kernel/index.js";
import { buildImage } from "../../../sim/images/testing.js";
import { cluster } from "../cluster/index.js";
import { readCompose } from "./index.js";

const { at, file } = scratch();
const images = { app: at("app.tar") };

afterAll(() => void vi.unstubAllEnvs());
beforeAll(async () => {
  vi.stubEnv("XDG_CACHE_HOME", at("cache"));
  const settings = { Healthcheck: { Test: ["CMD", "true"], Interval: 7e9 } };
  await buildImage(images.app, { name: "app", layers: [{ "/a": "" }], settings });
});

test.each([
  ["privileged: true", /:4:5: error.*key privileged.*--without web/],
  ["mem_limit: 1g", /:4:.*warning.*key mem_limit.*untested/],
  ["ports: [70000]", /:4:.*error.*1 to 65535/],
  ["command: a 'b", /:4:.*error.*open quote/],
  ["user: ${WHO:?}", /:4:.*error.*required WHO/],
  ["env_file: missing", /:4:.*error.*no file missing/],
  ["depends_on: [web]", /:4:.*error.*cycle/],
  ["depends_on: [db]", /:4:.*error.*dependency on db/],
  ["volumes: [data:/data]\n    scale: 2", /:4:.*error.*shares with its replicas/],
  ["scale: 999999999", /error.*1 to 50/],
])("%j is reported with its line", (line, message) => {
  const text = `services:\n  web:\n    image: app\n    ${line}\nvolumes: { data: }`;
  const read = readCompose(file("compose.yaml", text), { images });
  expect((read.ok ? read.warnings : read.diagnostics).map(formatDiagnostic).join("\n")).toMatch(
    message,
  );
});

test("the faults begin after the health checks, and the client takes the ports in front", () => {
  const text = `services:
  db: { image: app, restart: always, ports: [5432] }
  web: { build: ., restart: always, scale: 2, ports: ["81-82:80"], depends_on: { db: { condition: service_healthy } } }
  admin: { privileged: true }`;
  const { scenario } = cluster()
    .compose(file("compose.yaml", text), {
      images: { ...images, web: images.app },
      without: ["admin"],
    })
    .workload({ write: "SET a {value}", read: "GET a" });
  expect(scenario).toMatchObject({
    duration: 101e6,
    faults: { budget: { from: 39e6, until: 71e6 } },
    workload: { ports: [81, 82] },
    procfile: { hosts: ["db", "web-1", "web-2"] },
  });
});
