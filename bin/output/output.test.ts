import { execFileSync, spawn } from "node:child_process";
import { generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import fs from "node:fs";
import { createServer } from "node:http";
import { syncBuiltinESMExports } from "node:module";
import { type AddressInfo, createServer as createSocket } from "node:net";
import { dirname, join } from "node:path";
import type { Command } from "commander";
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from "vitest";
import { SCRIPT_BEGINS } from "../../adapters/clients/ssh/index.js";
import { raucHost } from "../../sim/twin/testing.js";
import { wholeProgram } from "../commands/program.js";
import { requestLog } from "../commands/serve/save-log.js";
import { inProcess, startInProcess } from "../testing/in-process.js";
import { type Ended, scratch } from "../testing/program.js";

const { at, file } = scratch();
const read = (path: string): string => fs.readFileSync(path, "utf8");

/** One etcd member. */
const scenarioWith = (more: string): string => `orrery: 1
name: one
duration: 2s
hosts:
  - group: n
    count: 1
    os: { version: 1.0.0 }
    boot: 10ms
    cloud_config: |
      #cloud-config
      coreos: { units: [{ name: etcd2.service, command: start }] }
${more}
`;
const CLIENTS = "clients: [{ group: c, from: 1500ms }]";
const small = file("small.yaml", scenarioWith(CLIENTS));
const fails = file("fails.yaml", scenarioWith("expect: [{ leader: exactly-one, at: 1ms }]"));
const nodes = file(
  "nodes.yaml",
  `apiVersion: v1
items:
  - { kind: Node, metadata: { name: a } }
  - { kind: Pod, metadata: { name: p }, spec: { nodeName: a }, status: { phase: Succeeded } }
  - { kind: Pod, metadata: { name: q } }
`,
);
const hosts = file("hosts.csv", "name,cpu,memory,version\na,4,8Gi,1.0.0\nb,4,8Gi,1.0.0\n");
const journal = file("h.log", "Dec 26 12:13:25 h systemd[1]: Started a.service.\n");
/** Two of three members stop. */
const outage = file(
  "outage.log",
  [
    ...["a", "b", "c"].map(
      (host) =>
        `20 ${host} etcd[1]: raft.node: ${host.repeat(16)} elected leader ${"a".repeat(16)} at term 2`,
    ),
    ...["b", "c"].map((host) => `25 ${host} etcd[1]: received terminated signal, shutting down...`),
    "28 a sshd[2]: Accepted publickey",
  ]
    .map((line) => `Dec 26 12:13:${line}\n`)
    .join(""),
);
const log = at("small.orlog");

/** Stands in for an etcd without keys, and for a host that doesn't speak SSH. */
const etcd = createServer((_, response) => {
  response.writeHead(404, { "x-etcd-index": "1", "content-type": "application/json" });
  response.end('{"errorCode":100,"message":"Key not found","cause":"/","index":1}');
});
const address = () => `127.0.0.1:${(etcd.address() as AddressInfo).port}`;

beforeAll(async () => {
  await once(etcd.listen(0, "127.0.0.1"), "listening");
  expect(await inProcess("run", small, "-q", "--out", log)).toMatchObject({ code: 0, err: "" });
});
afterAll(() => void etcd.close());
afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

interface Row {
  /** Runs the command with this output. `more` are further options. */
  readonly run: (output: string, ...more: string[]) => Promise<Ended>;
  /** A file that it reads; none for a command that reads no file. */
  readonly input?: string;
  /** How the output begins. */
  /** Whether only its owner may read it, also if it replaces a file that others could. */
  readonly isPrivate?: true;
  readonly begins: string;
  /** What a second run does with the output of the first. */
  readonly again: "replaces" | "refuses" | "continues";
  /** What it prints even if the output is not saved; absent if it fails before it has a result. */
  readonly result?: RegExp;
  /** Whether it refuses a read-only folder before its work. */
  readonly refusesFirst?: true;
}

const toEnd =
  (...words: string[]): Row["run"] =>
  (output, ...more) =>
    inProcess(...words, output, ...more);

/** For a command that runs until it is stopped. */
const briefly =
  (words: () => string[]): Row["run"] =>
  (output, ...more) =>
    startInProcess(...words(), output, ...more).end("SIGTERM");

const names = file("names.txt", "h\n");

/** Stands in for ssh to a host that needs no reboot. */
const SSH = `#!/bin/sh
printf '${SCRIPT_BEGINS}'; printf '${SCRIPT_BEGINS}' >&2
case $* in *" cat") exec cat;; esac
printf '@orrery %s\\nb\\n@orrery 0\\n' boot end; printf '@orrery system\\npackages\\n@orrery 0\\n'; printf '@rollout %s\\n' 'folder /d' 'first ' 'note ' 'claim '`;

const rollOut =
  (...words: string[]): Row["run"] =>
  (output, ...more) => {
    fs.writeFileSync(at("ssh"), SSH, { mode: 0o755 });
    vi.stubEnv("PATH", `${dirname(at("ssh"))}:${process.env.PATH}`);
    return inProcess("rollout", "--hosts", names, ...words, output, ...more).finally(
      vi.unstubAllEnvs,
    );
  };

const SERVE = ["serve", small, "-q", "--port", "0", "--fleet-port", "0", "--speed", "0"];
const PAGE = { begins: "<!doctype html>", again: "replaces" } as const;
const LOG = '{"orrery":';
const key = at("key");
const statuses = file(
  "status.json",
  JSON.stringify({ hosts: [{ name: "h4", status: raucHost(4) }] }),
);

/** `check` names a folder, so the output that is tried is one of the files in it. */
const NAME = "failure.yaml";

const OUTPUTS: Readonly<Record<string, Row>> = {
  "init [file]": { run: toEnd("init", "-y"), begins: "#", again: "refuses" },
  "run --out": {
    run: toEnd("run", small, "-q", "--out"),
    input: small,
    begins: LOG,
    again: "refuses",
  },
  "check --out": {
    run: (output, ...more) =>
      inProcess("check", fails, "-n1", "-w1", "--no-shrink", "--out", dirname(output), ...more),
    input: fails,
    begins: "#",
    again: "replaces",
    refusesFirst: true,
    result: /\(seed 1\).*run \S+fails\.yaml --seed 1/s,
  },
  "check --junit": {
    run: (output, ...more) => inProcess("check", small, "-n1", "-w1", "--junit", output, ...more),
    input: small,
    begins: "<?xml",
    refusesFirst: true,
    result: /1 seed checked/,
    again: "replaces",
  },
  "plan rollout --html": {
    run: toEnd("plan", "rollout", hosts, "--to", "2.0.0", "-n1", "-w1", "--html"),
    input: hosts,
    ...PAGE,
    result: /2\.0\.0/,
  },
  "plan drain --html": {
    run: toEnd("plan", "drain", nodes, "--html"),
    input: nodes,
    ...PAGE,
    result: /can be drained/,
  },
  "plan capacity --html": {
    run: toEnd("plan", "capacity", hosts, "--html"),
    input: hosts,
    ...PAGE,
    result: /2 hosts/,
  },
  "explain --save-scenario": {
    run: toEnd("explain", outage, "--for", "1ms", "--save-scenario"),
    input: outage,
    begins: "orrery: 1",
    again: "refuses",
    result: /no quorum/,
  },
  "import --out": {
    run: toEnd("import", journal, "--out"),
    input: journal,
    begins: LOG,
    again: "replaces",
    result: /facts? from \d+ lines?/,
  },
  "report --html": { run: toEnd("report", log, "--html"), input: log, ...PAGE, result: /\w/ },
  "report --asciicast": {
    run: toEnd("report", log, "--asciicast"),
    input: log,
    begins: '{"version":2',
    again: "replaces",
    result: /\w/,
  },
  "log --svg": { run: toEnd("log", log, "--svg"), input: log, begins: "<svg", again: "replaces" },
  "log --history": {
    run: toEnd("log", log, "--history"),
    input: log,
    begins: "<svg",
    again: "replaces",
  },
  "log --tla-trace": {
    run: toEnd("log", log, "--tla-trace"),
    input: log,
    begins: '{"level"',
    again: "replaces",
  },
  "serve --out": {
    run: briefly(() => [...SERVE, "--out"]),
    isPrivate: true,
    input: small,
    begins: LOG,
    again: "refuses",
  },
  "ctl log": { run: saveServedLog, input: small, begins: LOG, again: "replaces" },
  "discovery --out": {
    run: briefly(() => ["discovery", "--port", "0", "--out"]),
    begins: LOG,
    again: "continues",
  },
  "observe --out": {
    run: briefly(() => ["observe", "--etcd", `http://${address()}`, "--api", "v2", "--out"]),
    begins: LOG,
    again: "continues",
  },
  "drive --out": {
    run: briefly(() => [
      "drive",
      "--etcd",
      `http://${address()}`,
      "--host",
      `h=ssh://u@${address()}`,
      "--identity",
      key,
      "--known-hosts",
      file("known", ""),
      "--out",
    ]),
    input: key,
    begins: LOG,
    again: "continues",
  },
  "scenario from --out": {
    run: toEnd("scenario", "from", statuses, "--out"),
    input: statuses,
    begins: "#",
    again: "refuses",
  },
  "rollout --out": {
    run: rollOut("--apply", "--out"),
    input: names,
    begins: LOG,
    again: "continues",
    result: /Checklist/,
  },
  "rollout --save": {
    run: rollOut("--save"),
    input: names,
    begins: "{",
    again: "replaces",
    result: /Done/,
  },
};

beforeAll(() => {
  const { privateKey } = generateKeyPairSync("ec", { namedCurve: "prime256v1" });
  file("key", privateKey.export({ type: "sec1", format: "pem" }));
});

async function saveServedLog(output: string, ...more: string[]): Promise<Ended> {
  const socket = at("control");
  const served = startInProcess(...SERVE, "--socket", socket, "--out", at("served"), "--overwrite");
  await served.ready;
  const { ok, text } = await requestLog(socket, [output, ...more]);
  await served.end("SIGTERM");
  return ok ? { code: 0, out: text, err: "" } : { code: 2, out: "", err: text };
}

/** Options whose value is a path, but no output. `serve --socket`, `plan gate --open-until` and the folders of `update-service` have their own tests. */
const OTHER_PATHS =
  /^--(messages|prices|open-until|options|override|dotenv|failures?|properties|plugin|program|procfile|compose|manifests|butane|image|client|upgrade-to|workload|(drain-)?policy|service-account|payloads?|upstream-extra|((in)?to-)?token-file|extension|control|socket|scenario|cacert|cert|key|identity|known-hosts|hosts|ssh-config|rehearsed|durations|state-dir|files-dir|data|(web|tls|etcd)-(cacert|cert|key)|(etcd-)?(ca|cert|key|known-hosts)-?file)$/;

test("the gate writes its deadline over no other file", async () => {
  const notes = file("gate-notes.txt", "mine\n");
  const { code, err } = await inProcess("plan", "gate", "--context", "none", "--open-until", notes);
  expect([code, read(notes)]).toEqual([2, "mine\n"]);
  expect(err).toContain("holds something else");
});

test("every option that names an output is in the table", async () => {
  const paths = (command: Command, name: string): string[] => [
    ...command.options
      .filter(
        ({ flags, long = "" }) =>
          /[<[=](file|folder|dir|path)/.test(flags) && !OTHER_PATHS.test(long),
      )
      .map(({ long }) => `${name}${long}`),
    ...command.commands.flatMap((child) => paths(child, `${name}${child.name()} `)),
  ];
  // `record` ends only at Ctrl+C, so bin/program/visit.test.ts has its file.
  const options = [...Object.keys(OUTPUTS).filter((name) => name.includes("--")), "record --out"];
  expect(paths(await wholeProgram(), "").sort()).toEqual(options.sort());
});

let folders = 0;

/** The path of an output in a new folder. */
function fresh(): string {
  const folder = at(String(folders++));
  fs.mkdirSync(folder);
  return join(folder, NAME);
}

const beside = (path: string): string[] => fs.readdirSync(dirname(path));

function failure(code: string): never {
  throw Object.assign(new Error(code), { code, syscall: "write" });
}

/** From now on, files that are opened in this folder take so many bytes. */
function fillDisk(folder: string, room = 0): void {
  const { openSync, writeSync, writeFileSync } = fs;
  const isFull = new Map<unknown, boolean>();
  let left = room;
  const take = (descriptor: unknown, bytes: { readonly length: number }): void => {
    if (isFull.get(descriptor) !== true) return;
    left -= bytes.length;
    if (left < 0) failure("ENOSPC");
  };
  vi.spyOn(fs, "openSync").mockImplementation((path, ...rest) => {
    const descriptor = openSync(path, ...rest);
    isFull.set(descriptor, dirname(fs.realpathSync(path)) === fs.realpathSync(folder));
    return descriptor;
  });
  vi.spyOn(fs, "writeSync").mockImplementation((...all) => {
    take(all[0], all[1]);
    return writeSync(...all);
  });
  vi.spyOn(fs, "writeFileSync").mockImplementation((...all) => {
    take(all[0], Buffer.from(String(all[1])));
    writeFileSync(...all);
  });
  syncBuiltinESMExports();
}

function protect(folder: string): void {
  fs.chmodSync(folder, 0o555);
  if (process.getuid?.() !== 0) return;
  // The mode doesn't stop root.
  const { openSync } = fs;
  const folders = [folder, fs.realpathSync(folder)];
  vi.spyOn(fs, "openSync").mockImplementation((path, ...rest) =>
    folders.includes(dirname(String(path))) && rest[0] !== "r"
      ? failure("EACCES")
      : openSync(path, ...rest),
  );
  syncBuiltinESMExports();
}

function expectRefusal({ code, err }: Ended, found: RegExp): void {
  expect(err).toMatch(found);
  expect(code).toBe(2);
}

describe.each(Object.entries(OUTPUTS))(
  "%s",
  (_, { run, input, begins, again, result, refusesFirst, isPrivate }) => {
    const overwrite = again === "continues" ? [] : ["--overwrite"];
    const expectOutput = (text: string) => expect(text.slice(0, begins.length)).toBe(begins);

    if (input !== undefined) {
      test("never replaces an input, under any name", async () => {
        const before = read(input);
        for (const link of [fs.symlinkSync, fs.linkSync]) {
          const output = fresh();
          link(input, output);
          expectRefusal(await run(output, ...overwrite), /the file that this command reads/);
          expect(read(input)).toBe(before);
        }
      });
    }

    test("replaces another file only with --overwrite", async () => {
      const output = fresh();
      fs.writeFileSync(output, "mine\n", { mode: 0o640 });
      expectRefusal(await run(output), again === "continues" ? /E_LOG_HEADER/ : /--overwrite/);
      expect([read(output), beside(output)]).toEqual(["mine\n", [NAME]]);
      if (again === "continues") return;
      await run(output, "--overwrite");
      expectOutput(read(output));
      expect(fs.statSync(output).mode & 0o777).toBe(isPrivate ? 0o600 : 0o640);
    });

    test(`follows a link, ${again} its own output, and keeps it if the disk is full`, async () => {
      const [output, target] = [fresh(), fresh()];
      fs.symlinkSync(target, output);
      await run(output);
      const first = read(target);
      expectOutput(first);
      const second = await run(output);
      expect(second.err.includes("E_LOG_WRITE")).toBe(again === "refuses");
      expect(fs.readlinkSync(output)).toBe(target);
      if (again === "continues") return;
      const before = read(target);
      fillDisk(dirname(target));
      expectRefusal(await run(output, ...overwrite), /no space left/);
      expect([read(target), beside(target)]).toEqual([before, [NAME]]);
    });

    test("writes into a pipe", async () => {
      const [output, copy] = [fresh(), fresh()];
      execFileSync("mkfifo", [output]);
      const reader = once(spawn("cp", [output, copy]), "close");
      expect((await run(output)).err).not.toContain("E_LOG");
      await reader;
      expectOutput(read(copy));
      expect(fs.statSync(output).isFIFO()).toBe(true);
    });

    test.each([
      ["a read-only folder", protect, /no permission to write/],
      ["a full disk", fillDisk, /no space left/],
    ])("leaves nothing in %s, and still prints its result", async (_, spoil, found) => {
      const output = fresh();
      spoil(dirname(output));
      const ended = await run(output);
      expectRefusal(ended, found);
      expect(ended.out).toMatch(refusesFirst && spoil === protect ? /^$/ : (result ?? /^$/));
      expect(beside(output)).toEqual([]);
    });

    if (result === undefined && begins === LOG && again === "refuses") {
      test("leaves no empty file with --overwrite either", async () => {
        const output = fresh();
        fillDisk(dirname(output));
        expectRefusal(await run(output, "--overwrite"), /no space left/);
        expect(beside(output)).toEqual([]);
      });
    }
  },
);

test("a run whose disk fills up is reported to its end", async () => {
  const output = fresh();
  fillDisk(dirname(output), read(log).indexOf("\n") + 1);
  const ended = await inProcess("run", fails, "--json", "--out", output);
  expectRefusal(ended, /no space left/);
  expect(JSON.parse(ended.out)).toMatchObject({ verdict: "violated", duration: 2_000_000 });
});

describe("a file that a scenario includes", () => {
  const CONFIG = "#cloud-config\nhostname: mine\n";
  fs.mkdirSync(at("a b"));
  const config = file("a b/config.yml", CONFIG);
  const scenario = file(
    "a b/includes.yaml",
    `orrery: 1
name: includes
duration: 2s
hosts: [{ group: n, count: 1, os: { version: 1.0.0 }, cloud_config_file: config.yml }]
expect: [{ leader: exactly-one, at: 1s }]
`,
  );
  const check = ["check", scenario, "-n1", "-w1", "--no-shrink", "--out"];

  test.each([
    ["run", "--out"],
    ["report", "--html"],
  ])("is an input of %s", async (command, flag) => {
    expectRefusal(await inProcess(command, scenario, flag, config, "--overwrite"), /command reads/);
    expect(read(config)).toBe(CONFIG);
  });

  test("is an input if it is a plugin, also of the commands that execute its log again", async () => {
    const PLUGIN = "export default { facts: {} };\n";
    const plugin = file("mine.mjs", PLUGIN);
    const path = file("plugged.yaml", scenarioWith("plugins: [mine.mjs]"));
    expectRefusal(await inProcess("run", path, "--out", plugin, "--overwrite"), /command reads/);
    expect(await inProcess("run", path, "-q", "--out", at("plugged"))).toMatchObject({
      code: 0,
      err: "",
    });
    const traced = await inProcess("log", at("plugged"), "--tla-trace", plugin, "--overwrite");
    expectRefusal(traced, /command reads/);
    expect(read(plugin)).toBe(PLUGIN);
  });

  test("is copied beside a failure, but not over another file", async () => {
    const folder = dirname(fresh());
    fs.writeFileSync(join(folder, "config.yml"), "other");
    const ended = await inProcess(...check, folder);
    expectRefusal(ended, /config\.yml.*an existing file/);
    expect(ended.out).toContain("(seed 1)");
    expect(fs.readdirSync(folder)).toEqual(["config.yml"]);
  });

  test("stays as it is if the failure is written to its own folder, whose name is quoted", async () => {
    const { code, out } = await inProcess(...check, dirname(config));
    expect(out).toContain(`node --test '${at("a b")}/failure.test.mjs'`);
    expect([code, read(config)]).toEqual([1, CONFIG]);
  });
});

test("an output replaces no output of another kind or of the same command", async () => {
  const [copy, both] = [file("copy.orlog", read(log)), fresh()];
  expectRefusal(await inProcess("report", log, "--html", copy), /an existing file/);
  expectRefusal(
    await inProcess("report", log, "--html", both, "--asciicast", both),
    /another output/,
  );
  expectRefusal(await saveServedLog(at("served"), "--overwrite"), /another process is writing/);
});

test("serve removes no file and no socket but its own abandoned one", async () => {
  const serve = briefly(() => [...SERVE, "--out", `${fresh()}`, "--socket"]);
  expectRefusal(await serve(file("notes", "mine")), /is not a socket/);
  expect([read(at("notes")), fs.readdirSync(at(String(folders - 1)))]).toEqual(["mine", []]);

  const server = createSocket().listen(at("live"));
  await once(server, "listening");
  fs.chmodSync(at("live"), 0o600);
  expectRefusal(await serve(at("live")), /is in use/);
  // Closing a server removes its socket, but not under another name.
  fs.renameSync(at("live"), at("stale"));
  await once(server.close(), "close");
  fs.chmodSync(at("stale"), 0o755);
  expectRefusal(await serve(at("stale")), /another program/);
  fs.chmodSync(at("stale"), 0o600);
  expect(await serve(at("stale"))).toMatchObject({ code: 0, err: "" });
});
