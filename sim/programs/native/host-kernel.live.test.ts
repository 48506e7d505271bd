import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { orrery, scratch } from "../../../bin/testing/program.js";
import { whyNot } from "../../../property-tests/live/needs.js";
import { buildImage, layerOfMachine } from "../../images/testing.js";
import { loadScenario } from "../../scenario/index.js";
import { compile, runLives } from "./testing/run.js";

const { folder, at, file } = scratch();

interface Options {
  /** More lines for each quadlet. */
  readonly settings?: readonly [string, string];
  readonly plan?: readonly object[];
  readonly seed?: number;
}

/** What two containers print that mount one volume at different paths. The second one must end. */
async function printedBy(first: string, second: string, options: Options = {}): Promise<string> {
  const { settings = ["", ""], plan = [], seed = 1 } = options;
  const quadlet = (name: string, role: string, more: string) => ({
    path: `/etc/containers/systemd/${name}.container`,
    contents: {
      inline: `[Container]\nImage=docker.io/library/test:1\nContainerName=${name}\nVolume=both:/${name}\nExec=${role} /${name}\n${more}\n[Install]\nWantedBy=multi-user.target\n`,
    },
  });
  const files = [
    quadlet("a", first, settings[0]),
    quadlet("b", second, `${settings[1]}\n[Service]\nExecStartPre=/bin/sleep 1`),
  ];
  const butane = `variant: fcos\nversion: 1.5.0\nstorage: ${JSON.stringify({ files })}`;
  const scenario = {
    orrery: 1,
    name: "neighbours",
    duration: "20s",
    without_etcd: true,
    hosts: [{ name: "box", member: false, boot: "1s", os: { version: "42.20250705.3.0" }, butane }],
    containers: { images: { "test:1": { file: "image.tar" } } },
    ...(plan.length > 0 && { faults: { plan } }),
  };
  const parsed = loadScenario(file("scenario.yaml", JSON.stringify(scenario)));
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.diagnostics));
  // It waits for a third life, and so goes on to the end.
  const { lives, violations } = await runLives(parsed.value, seed, 3);
  expect(violations).toEqual([]);
  return lives.map(({ printed }) => printed).join("");
}

async function printedOnLinux(): Promise<string> {
  const shared = mkdtempSync(at("shared-"));
  const holder = spawn(at("neighbours"), ["hold", shared]);
  const watcher = spawn(at("neighbours"), ["watch", shared]);
  onTestFinished(() => {
    for (const child of [holder, watcher]) child.kill("SIGKILL");
  });
  let printed = "";
  watcher.stdout.on("data", (chunk) => {
    printed += chunk;
    if (printed.endsWith("waiting\n")) holder.kill("SIGKILL");
  });
  await once(watcher, "close");
  return printed;
}

describe.skipIf(whyNot("cc"))("the kernel of a host", () => {
  afterAll(() => void vi.unstubAllEnvs());
  beforeAll(async () => {
    vi.stubEnv("XDG_CACHE_HOME", at("cache"));
    const own = { "/usr/bin/neighbours": { content: readFileSync(compile("neighbours", folder)) } };
    await buildImage(at("image.tar"), {
      layers: [layerOfMachine("sleep"), own],
      settings: { Entrypoint: ["neighbours"] },
    });
  });

  test("joins two containers through a folder as Linux does, also when one is killed", async () => {
    const real = await printedOnLinux();
    expect(real).toContain('"again"');
    const plan = [{ at: "8s", for: "1s", host: "box", kind: "kill-process", unit: "a.service" }];
    for (const seed of [1, 2]) expect(await printedBy("hold", "watch", { plan, seed })).toBe(real);
  });

  test.each([
    ["", "", "abstract 0, System V 0, POSIX 0"],
    ["Network=host", "Network=host", "abstract 1, System V 0, POSIX 0"],
    ["PodmanArgs=--pod p", "PodmanArgs=--pod p", "abstract 1, System V 1, POSIX 1"],
  ])("gives containers with %j and %j the namespaces for %s", async (one, other, seen) => {
    expect(await printedBy("offer", "look", { settings: [one, other] })).toBe(`${seen}\n`);
  });

  test("lets time pass while two containers wake each other without end", async () => {
    expect(await printedBy("ping", "pong")).toBe("time passes\ntime passes\n");
  });

  test("is not that of another line, and the verdict begins with that", async () => {
    const procfile = file("Procfile", "db: ./neighbours ping .\nweb: ./neighbours pong .\n");
    const requests = ["--ports", "80", "--write", "PUT /{key} {value}", "--read", "GET /{key}"];
    const options = ["--faults", "none", ...requests];
    const { out } = await orrery("run", "--procfile", procfile, ...options);
    expect(out).toMatch(
      /^Could not tell \(runs\): web dials the Unix socket socket, which is bound only on db\./,
    );
  });
});
