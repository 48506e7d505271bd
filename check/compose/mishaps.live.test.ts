import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, readdirSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { PROGRAM, scratch } from "../../bin/testing/program.js";
import { leaksIn } from "../../bin/testing/secrets.js";
import { shellIn } from "../../bin/testing/shell.js";
import { whyNot } from "../../property-tests/live/needs.js";
import { buildImage, layerOfMachine } from "../../sim/images/testing.js";

const { folder, at, file } = scratch();

const PROJECT = `
services:
  db:
    image: app
    restart: always
    command: sh /app/start
    ports: ["6379:6379"]
    env_file: settings.txt
    secrets: [first, second]
    volumes: [./app:/app, ./settings.txt:/settings]
secrets:
  first: { file: first.txt }
  second: { file: deep/er/second.txt }`;

const START = `
read first </run/secrets/first; read second </run/secrets/second; read setting </settings
echo $first $second $TOKEN; echo >/mark
exec redis-server /app/redis.conf --hz 1 --protected-mode no`;

const SERVERS = `--compose compose.yaml --image app=app.tar --write 'SET {key} {value}' --read 'GET {key}' --setup 'AUTH planted-first'`;

describe.skipIf(whyNot("databases"))("with a Compose file", () => {
  beforeAll(async () => {
    vi.stubEnv("XDG_CACHE_HOME", at("cache"));
    const tools = layerOfMachine("dash", "redis-server");
    await buildImage(at("app.tar"), { layers: [tools, { "/bin/sh": { link: "/usr/bin/dash" } }] });
    for (const name of ["app", "deep/er", "results"]) mkdirSync(at(name), { recursive: true });
    file("compose.yaml", PROJECT);
    file("app/start", START);
    file("app/redis.conf", "requirepass planted-first\n");
    file("settings.txt", "TOKEN=planted-variable\n");
    file("first.txt", "planted-first\n");
    file("deep/er/second.txt", "planted-second");
  });
  afterAll(() => void vi.unstubAllEnvs());

  test("no output has a secret or a value of an env_file", async () => {
    const outputs = "--failures results/failures --out results/out --junit results/junit.xml";
    const check = `orrery check ${SERVERS} --workers 1 --no-shrink ${outputs}`;
    const { code, out, err } = await shellIn(folder, check);
    expect([code, out]).toEqual([1, expect.stringContaining("was lost")]);
    file("results/printed", out + err);
    expect(leaksIn(at("results"), ["planted"])).toEqual([]);
    expect(leaksIn(at("results"), [`$\{SECRET_second} $\{ENVFILE_TOKEN}`])).not.toEqual([]);
    for (const target of ["/run/secrets/second", "/app/redis.conf"])
      expect(out).toContain(`:${target}:ro`);
    expect((await shellIn(folder, "orrery verify results/out/failure.orlog")).code).toBe(0);
  });

  test.each(["run", "check --workers 1"])(
    "an exception of the engine gives %s no verdict",
    async (command) => {
      // Only the programs' thread parses the index of an image.
      const spoiler = file(
        "spoil.cjs",
        `const { parse } = JSON;
      JSON.parse = (text, ...more) => parse(String(text).startsWith('{"settings"') ? "" : text, ...more);`,
      );
      const line = `export NODE_OPTIONS='--require ${spoiler}'; orrery ${command} ${SERVERS} 2>&1`;
      const { code, out } = await shellIn(folder, line);
      expect([code, out]).toEqual([
        3,
        expect.stringMatching(/Could not tell \(runs\): Orrery itself failed.*\n.*SyntaxError/),
      ]);
      expect(out).not.toMatch(/ended with|stayed down/);
    },
  );

  test("Ctrl+C leaves no half of an image", async () => {
    const many = Array.from({ length: 20_000 }, (_, i) => [`/${i}`, "content"]);
    await buildImage(at("large.tar"), { layers: [Object.fromEntries(many)] });
    const [node, program] = PROGRAM;
    const words = [program, "run", "--compose", "compose.yaml", "--image", "app=large.tar"];
    const child = spawn(node, words, { cwd: folder, stdio: "ignore" });
    const ended = once(child, "exit");
    const work = at("cache/orrery/images/work");
    while (child.exitCode === null && !(existsSync(work) && readdirSync(work).length > 0))
      await setTimeout(5);
    child.kill("SIGINT");
    expect(await ended).toEqual([null, "SIGINT"]);
    expect(readdirSync(work)).toEqual([]);
  });
});
