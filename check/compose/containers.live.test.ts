/** What the keys and options of a Compose file do in a running container. */
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { scratch } from "../../bin/testing/program.js";
import { shellIn } from "../../bin/testing/shell.js";
import { whyNot } from "../../property-tests/live/needs.js";
import { drawFaultPlan } from "../../sim/faults/index.js";
import { buildImage, layerOfMachine } from "../../sim/images/testing.js";
import { loadPlugins, Simulation } from "../../sim/index.js";
import { withRulesAndDate } from "../../sim/scenario/index.js";
import { cluster } from "../cluster/index.js";
import type { ComposeOptions } from "./index.js";

const { folder, at, file } = scratch();

/** Returns the lines that the containers print, and then the violations. */
async function run(text: string, options: ComposeOptions = {}, plan: object[] = []) {
  const { scenario: written } = cluster({ faults: { plan }, duration: "60s" }).compose(
    file("compose.yaml", text),
    { images: { app: at("app.tar") }, ...options },
  );
  const scenario = withRulesAndDate(written);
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

const WATCH = `#include <sys/inotify.h>
#include <unistd.h>
int main(int count, char **words) { inotify_add_watch(inotify_init(), words[1], IN_CREATE); pause(); }`;

describe.skipIf(whyNot("cc"))("in a container of Compose", () => {
  beforeAll(async () => {
    vi.stubEnv("XDG_CACHE_HOME", at("cache"));
    execFileSync("cc", ["-w", "-o", at("watch"), file("watch.c", WATCH)]);
    const own = {
      "/watch": { mode: 0o755, content: readFileSync(at("watch")) },
      "/bin/sh": { link: "/usr/bin/dash" },
      "/etc/group": "audio:x:29:\n",
      "/etc/masked": "of the image",
      "/data": { mode: 0o777 },
      "/data/seed": "of the image\n",
    };
    await buildImage(at("app.tar"), {
      name: "app",
      layers: [
        layerOfMachine("dash", "sleep", "cat", "ls", "id", "chmod", "mkdir", "mv", "flock"),
        own,
      ],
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

  test("a script may log to the console", async () => {
    const script = "echo a >/dev/console && echo went on";
    expect(await run(`services:\n${service("web", script)}`)).toEqual(["went on"]);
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

  /** `web` runs its script after 5 s, and `worker` runs its own at once. */
  const sharing = (ofWeb: string, ofWorker: string, mounts = ["data:/data", "data:/data"]) =>
    `services:\n${service("web", `sleep 5; ${ofWeb}`, `volumes: [${mounts[0]}]`)}${service("worker", ofWorker, `volumes: [${mounts[1]}]`)}volumes: { data: }`;
  const NEW = "echo >/data/new";
  const APPEND = "echo >>/data/seed";

  test.each([
    ["another file", `chmod 755 /data; ${NEW}`, "sleep 9; cat /data/seed"],
    ["the names, after a change of content", APPEND, "sleep 9; ls /data"],
    [
      "nothing of a log that both append to",
      "echo >>/data/log",
      "exec 3>>/data/log; sleep 9; ls /data/seed",
    ],
    ["a file that it has closed since", APPEND, "cat /data/seed"],
  ])("a shared volume may be written while another container reads %s", async (_, web, worker) => {
    const lines = await run(sharing(`${web}; echo wrote`, worker));
    expect(lines.sort()).toEqual([expect.stringMatching(/of the image|seed/), "wrote"]);
  });

  test.each([
    [NEW, "sleep 9; test -e /data/new", "worker looked for /data/new, which web has changed"],
    [NEW, "sleep 9; ls /data", "worker listed /data, which web has changed"],
    ["mkdir /data/a", "sleep 9; cat /data/a/b", "worker looked for /data/a,"],
    ["mv /data/seed /data/old", "sleep 9; cat /data/seed", "worker looked for /data/seed,"],
    [APPEND, "exec 3</data/seed", "web changed /data/seed, which worker has open"],
    ["flock 3 3>/data/a", "flock 3 3>/data/a", "web locked /data/a, which worker has locked"],
    ["echo >>/data/a; cat /data/a", "echo >>/data/a", "web looked for /data/a,"],
    [NEW, "/watch /data", "web changed /data/new, which worker has open or watches"],
  ])("after %j, %j in a shared volume leaves no verdict", async (web, worker, message) => {
    expect((await run(sharing(web, worker)))[0]).toContain(`program-limit: ${message}`);
  });

  test("a bind mount is shared with one that lies within it, and anonymous volumes are not", async () => {
    mkdirSync(at("code/static"), { recursive: true });
    const mounts = ["./code:/app", "./code/static:/www:ro"];
    const nested = sharing("echo >/app/static/a", "sleep 9; cat /www/a", mounts);
    expect((await run(nested))[0]).toContain("worker looked for /www/a,");
    expect(await run(sharing(NEW, "sleep 9; ls /data", ["/data", "/data"]))).toEqual(["seed"]);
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
