import { copyFileSync, readFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { orrery, scratch } from "../../../bin/testing/program.js";
import { whyNot } from "../../../property-tests/live/needs.js";
import { buildImage, layerOfMachine } from "../../images/testing.js";
import { loadScenario, plainHost } from "../../scenario/index.js";
import { runLives } from "./testing/run.js";

const { at, file } = scratch();

/** A scenario whose container runs a script. */
function scenarioOf(script: string, container: object = {}, others: object = {}): string {
  file("script", script);
  const volumes = [
    { type: "bind", source: "script", target: "/script", read_only: true },
    { type: "volume", source: "data", target: "/data" },
    { type: "tmpfs", target: "/var/run/memory" },
  ];
  const content =
    "[Service]\nExecStart=/opt/app /script\nEnvironment=B=unit\nRestart=always\nRestartSec=5\n";
  const scenario = {
    orrery: 1,
    name: "container",
    duration: "20s",
    without_etcd: true,
    hosts: [{ name: "box", ...plainHost(0, [{ name: "app.service", command: "start", content }]) }],
    programs: [{ name: "app", image: "test:1", file: "image.tar", volumes, ...container }],
  };
  file("scenario.yaml", JSON.stringify({ ...scenario, ...others }));
  return at("scenario.yaml");
}

async function livesOf(path: string, count = 1) {
  const parsed = loadScenario(path);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.diagnostics));
  return (await runLives(parsed.value, 1, count)).lives;
}

describe.skipIf(whyNot("cc"))("a container", () => {
  afterAll(() => void vi.unstubAllEnvs());
  beforeAll(async () => {
    vi.stubEnv("XDG_CACHE_HOME", at("cache"));
    const tools = layerOfMachine(
      ..."dash cat chown cp id ln rm setpriv sleep stat sync".split(" "),
    );
    const loader =
      process.arch === "arm64" ? "/lib/ld-linux-aarch64.so.1" : "/lib64/ld-linux-x86-64.so.2";
    const otherLoader = loader.replace("linux", "other");
    const own = {
      "/etc/passwd": "root:x:0:0::/root:\ndb:x:77:77::/home/db:\n",
      "/etc/group": "db:x:77:\ncerts:x:88:db\n",
      "/data": { owner: 77 },
      "/data/seed": "of the image\n",
      "/tmp": { mode: 0o1777 },
      "/tmp/roots": "",
      "/var/run": { link: "/run" },
      [otherLoader]: { hardLink: loader },
      "/usr/bin/foreign": {
        content: Buffer.from(
          readFileSync("/bin/cat", "latin1").replace(loader, otherLoader),
          "latin1",
        ),
      },
    };
    const settings = {
      Entrypoint: ["dash"],
      Cmd: ["unused"],
      Env: ["A=image", "B=image"],
      WorkingDir: "/data",
      StopSignal: "SIGINT",
    };
    await buildImage(at("image.tar"), { layers: [tools, own], settings });
  });

  test.each<[string, string, object, RegExp]>([
    [
      "has the settings of its image",
      "echo $$ $PPID $A $B $PWD $HOME /../etc/*",
      {},
      /^1 0 image unit \/data \/root (\S+ ){4}\S+resolv.conf\n$/,
    ],
    [
      "uses a loader that the machine lacks",
      "foreign seed; cp /usr/bin/foreign cat; ./cat seed",
      {},
      /^(of the image\n){2}$/,
    ],
    [
      "has the groups of its user",
      "id -G; echo $HOME; : >new; stat -c %u new",
      { user: "db" },
      /^77 88\n\/home\/db\n77\n$/,
    ],
    [
      "may not change root's files",
      "echo >/a; echo >seed; rm -f /tmp/roots; chown 0 .",
      { user: "db" },
      /^(.*denied\n){2}(.*not permitted\n){2}$/,
    ],
    [
      "cannot return to root",
      "chown db seed; setpriv --reuid db --regid db --clear-groups dash -c 'echo >seed; id -u; setpriv --reuid 0 id'",
      {},
      /^77\n.*not permitted\n$/,
    ],
    [
      "keeps its mounts apart",
      "echo >/script; ln seed /a; rm -r /run/memory",
      {},
      /Read-only.*\n.*cross-device.*\n.*busy/,
    ],
    [
      "ignores signals as process 1, and adopts orphans",
      "kill 1; kill -9 1; ( (sleep 1; exec dash -c 'echo $PPID') & ); sleep 2",
      {},
      /^1\n$/,
    ],
    ["names a missing user", "", { user: "nobody" }, /has no user nobody/],
    [
      "names a command that only the machine has",
      "",
      { entrypoint: ["ls"] },
      /no executable ls in its PATH/,
    ],
  ])("%s", async (_, script, container, printed) => {
    expect((await livesOf(scenarioOf(script, container)))[0]?.printed).toMatch(printed);
  });

  test("gets its stop signal, and keeps all but its tmpfs over a reboot", async () => {
    const script = `for f in /run/a /data/a /run/memory/a /dev/shm/a; do test -e $f && echo $f; : >$f; done
      trap 'echo INT; exit' INT; sleep 99 & wait`;
    const timeline = [{ at: "5s", do: "reboot", hosts: "box" }];
    const lives = await livesOf(scenarioOf(script, {}, { timeline }), 2);
    expect(lives.map(({ printed }) => printed)).toEqual(["INT\n", "/run/a\n/data/a\n"]);
  });

  test("has a log that repeats with another cache, and with no other image", async () => {
    copyFileSync(at("image.tar"), at("copy.tar"));
    const path = scenarioOf("cat /proc/self/maps; sleep 99", { file: "copy.tar" });
    expect(await orrery("run", path, "--out", at("run.orlog"))).toMatchObject({ code: 0 });
    vi.stubEnv("XDG_CACHE_HOME", at("a-cache-with-a-much-longer-path"));
    expect(await orrery("verify", at("run.orlog"))).toMatchObject({ code: 0 });
    await buildImage(at("copy.tar"), { layers: [] });
    expect((await orrery("verify", at("run.orlog"))).err).toContain("copy.tar with the ID");

    const other = process.arch === "x64" ? "arm64" : "x64";
    const pretend = `Object.defineProperty(process,%22arch%22,{value:%22${other}%22})`;
    vi.stubEnv("NODE_OPTIONS", `--import=data:text/javascript,${pretend}`);
    const elsewhere = await orrery("verify", at("run.orlog"));
    expect(elsewhere).toMatchObject({
      code: 3,
      out: expect.stringMatching(/programs ran on a\w+64/),
    });
  });
});
