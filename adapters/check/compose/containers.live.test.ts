/** What the keys and options of a Compose file do in a running container. */
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { scratch } from "../../../bin/testing/program.js";
import { shellIn } from "../../../bin/testing/shell.js";
import { whyNot } from "../../../property-tests/live/needs.js";
import { buildImage, layerOfMachine } from "../../../sim/images/testing.js";
import { drawFaultPlan, loadPlugins, Simulation } from "../../../sim/index.js";
import { cluster } from "../cluster/index.js";
import type { ComposeOptions } from "./index.js";

const { folder, at, file } = scratch();

/** Returns the lines that the containers print, and then the violations. */
async function run(text: string, options: ComposeOptions = {}, plan: object[] = []) {
  const { scenario } = cluster({ faults: { plan }, duration: "60s" }).compose(
    file("compose.yaml", text),
    { images: { app: at("app.tar") }, ...options },
  );
  expect((await loadPlugins(scenario)).ok).toBe(true);
  const lines: string[] = [];
  const simulation = new Simulation({
    scenario,
    seed: 1,
    plan: drawFaultPlan(scenario, 1),
    observer: {
      record({ kind, data }) {
        if (kind === "program.printed") lines.push(Object(data).text);
      },
    },
  });
  simulation.advance(scenario.duration);
  const { violations } = simulation.finish(false);
  return [...lines, ...violations.map(({ invariant, detail }) => `${invariant}: ${detail}`)];
}

const service = (name: string, script: string, keys = ""): string =>
  `  ${name}: { image: app, restart: always, command: [${JSON.stringify(`${script}; sleep 999`)}], ${keys} }\n`;

describe.skipIf(whyNot("cc"))("in a container of Compose", () => {
  beforeAll(async () => {
    vi.stubEnv("XDG_CACHE_HOME", at("cache"));
    const own = {
      "/bin/sh": { link: "/usr/bin/dash" },
      "/etc/group": "audio:x:29:\n",
      "/etc/masked": "of the image",
      "/data": { mode: 0o777 },
      "/data/seed": "of the image\n",
    };
    await buildImage(at("app.tar"), {
      name: "app",
      layers: [layerOfMachine("dash", "sleep", "cat", "ls", "id", "chmod"), own],
      settings: { Entrypoint: ["sh", "-c"] },
    });
    file(".env", "PIN=s3cr3t-value\n");
  });
  afterAll(() => void vi.unstubAllEnvs());

  test("damage-file cuts a file of one container, and that outlasts a power loss", async () => {
    const script = "test -e /data/log || echo 0123456789 >/data/log; echo $$(cat /data/log).";
    const services = ["a", "b", "c"].map((name) => service(name, script)).join("");
    const lines = await run(`services:\n${services}`, {}, [
      {
        at: "10s",
        for: "1s",
        kind: "damage-file",
        host: "a",
        damage: "truncate",
        file: "data/log",
      },
      { at: "15s", for: "1s", kind: "crash", host: "a" },
    ]);
    const cut = expect.stringMatching(/^\d{0,9}\.$/);
    expect(lines).toEqual([...Array(3).fill("0123456789."), cut, lines[3]]);
  });

  test("texts are files, /dev/null is the device, and groups and nocopy apply", async () => {
    const script =
      "id -G; ls /data; echo a >/etc/masked; cat /etc/masked; test -c /etc/masked && cat /run/secrets/pin; echo; /hello";
    const keys = `user: "7:7", group_add: [audio, 5], volumes: [data:/data:nocopy, /dev/null:/etc/masked],
      secrets: [pin], configs: [{ source: hello, mode: 0555 }]`;
    const rest = `volumes: { data: }
secrets: { pin: { environment: PIN } }
configs: { hello: { content: "#!/bin/sh\\necho hello" } }`;
    expect(await run(`services:\n${service("web", script, keys)}${rest}`)).toEqual([
      expect.stringMatching(/^7 (?:5 29|29 5)$/),
      `$\{DOTENV_PIN}`,
      "hello",
    ]);
  });

  test("a shared volume may be read, but a write ends the run without a verdict", async () => {
    const keys = "volumes: [data:/data]";
    const project = (script: string): string =>
      `services:\n${service("web", script, keys)}${service("worker", ":", keys)}volumes: { data: }`;
    expect(await run(project("chmod 755 /data; cat /data/seed; echo >/own"))).toEqual([
      "of the image",
    ]);
    expect((await run(project("echo >/data/new; echo went on")))[0]).toMatch(
      /^program-limit: web wrote \/data\/new in the volume data, which it shares with worker/,
    );
  });

  test("prepare runs until it has succeeded, and its files survive a power loss", async () => {
    const keys = "user: '7', working_dir: /data, environment: [A=a], volumes: [data:/data]";
    const project = `services:\n${service("web", "cat table", keys)}volumes: { data: }`;
    const prepare =
      "test -e tried || { echo fails; >tried; exit 3; }; echo prepares; echo $A $(id -u) $PWD >table";
    const plan = [
      { kind: "crash", host: "web", at: "8s", for: "1s" },
      { kind: "recreate-container", host: "web", unit: "server.service", at: "40s", for: "1s" },
    ];
    expect(await run(project, { prepare }, plan)).toEqual([
      "fails",
      "prepares",
      ...Array(3).fill("a 7 /data"),
    ]);
  });

  test("a log repeats whose env files use each other and the folder", async () => {
    file("a.env", "A=first-secret-$PIN");
    file("b.env", "B=$A-$OWN-$PWD");
    file("raw.env", "C='$A'");
    const keys =
      "env_file: [a.env, b.env, { path: raw.env, format: raw }], environment: [OWN=$PIN]";
    file("compose.yaml", `services:\n${service("web", "echo $$B $$C", keys)}`);
    const line =
      "orrery run -q --faults none --compose compose.yaml --image app=app.tar -o a.orlog";
    expect(await shellIn(folder, `${line} && orrery verify a.orlog`)).toMatchObject({ code: 0 });
    file("a.env", "A=other");
    expect((await shellIn(folder, "orrery verify a.orlog")).err).toContain("other values");
  });
});
