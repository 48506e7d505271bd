import { readFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { scratch } from "../../../bin/testing/program.js";
import { whyNot } from "../../../property-tests/live/needs.js";
import { buildImage, layerOfMachine } from "../../images/testing.js";
import { loadScenario, withRulesAndDate } from "../../scenario/index.js";
import { compile, runLives } from "./testing/run.js";

const { at, file } = scratch();

const INSTALL = "\n[Install]\nWantedBy=multi-user.target\n";
const MOUNT = "-v /opt/app:/app:ro";
const REBOOT = { timeline: [{ at: "5s", do: "reboot", hosts: "box" }] };
/** Prints the files that an earlier start has left, and its stop. */
const MARKS = `for f in /a /data/a; do test -e $f && echo $f; : >$f; done; sync
  trap 'echo TERM; exit' TERM; sleep 99 & wait`;

/** What the first processes print on a host with these units or quadlets. Each runs the script. */
async function printedBy(
  units: Record<string, string>,
  script: string,
  count: number,
  others: object = {},
): Promise<string[]> {
  const ofType = (type: string) => Object.entries(units).filter(([name]) => name.endsWith(type));
  const files = [
    ["/opt/app/script", script],
    ["/etc/app.env", '# A=no\r\nA="file"\r\nB=file\r\n'],
    ...ofType(".container").map(([name, text]) => [
      `/etc/containers/systemd/${name}`,
      `[Container]\nImage=docker.io/library/test:1\nVolume=/opt/app:/app\n${text}${INSTALL}`,
    ]),
  ].map(([path, inline]) => ({ path, contents: { inline } }));
  const services = ofType(".service").map(([name, text]) => ({
    name,
    enabled: true,
    contents: `[Service]\n${text}${INSTALL}`,
  }));
  const butane = `variant: fcos\nversion: 1.5.0\nstorage: ${JSON.stringify({ files })}\nsystemd: ${JSON.stringify({ units: services })}`;
  const scenario = {
    orrery: 1,
    name: "units",
    duration: "20s",
    without_etcd: true,
    hosts: [{ name: "box", member: false, boot: "1s", os: { version: "42.20250705.3.0" }, butane }],
    containers: { images: { "test:1": { file: "image.tar" } } },
  };
  const parsed = loadScenario(file("scenario.yaml", JSON.stringify({ ...scenario, ...others })));
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.diagnostics));
  const { lives, violations } = await runLives(withRulesAndDate(parsed.value), 1, count);
  expect(violations).toEqual([]);
  return lives.map(({ printed }) => printed);
}

describe.skipIf(whyNot("cc"))("a container of a unit", () => {
  afterAll(() => void vi.unstubAllEnvs());
  beforeAll(async () => {
    vi.stubEnv("XDG_CACHE_HOME", at("cache"));
    const own = { "/usr/bin/listen": { content: readFileSync(compile("listen", at("."))) } };
    await buildImage(at("image.tar"), {
      layers: [layerOfMachine("bash", "sleep", "sync"), own],
      settings: { WorkingDir: "/data", Entrypoint: ["bash", "/app/script"] },
    });
  });

  test.each([
    ["a.container", "Volume=data:/data", "/data/a\n"],
    ["a.container", "Volume=/data", ""],
    ["a.container", "Volume=/run/app:/data", ""],
    [
      "a.service",
      `ExecStartPre=/usr/bin/docker pull test:1\nExecStart=/usr/bin/docker run --rm --name a ${MOUNT} -v /var/lib/a:/data test:1`,
      "/data/a\n",
    ],
    [
      "a.service",
      `Type=oneshot\nExecStart=-/usr/bin/docker run -d --restart always --name a ${MOUNT} test:1`,
      "/a\n/data/a\n",
    ],
    [
      "a.service",
      `ExecStart=/bin/sh -c 'podman create --name a ${MOUNT} test:1; exec podman start -a a'`,
      "/a\n/data/a\n",
    ],
    [
      "a.service",
      `Type=forking\nExecStart=/usr/bin/podman run -d --cidfile /run/id ${MOUNT} test:1\nExecStop=/usr/bin/podman rm -f --cidfile /run/id`,
      "",
    ],
  ])("%s with %j is stopped by a reboot, and keeps %j", async (name, text, kept) => {
    expect(await printedBy({ [name]: text }, MARKS, 2, REBOOT)).toEqual(["TERM\n", kept]);
  });

  test.each([
    { kind: "kill-process", unit: "a.service" },
    { kind: "recreate-container", unit: "a.service" },
    { kind: "crash" },
  ])("returns after $kind", async (fault) => {
    const unit = `Restart=always\nRestartSec=3\nExecStart=/usr/bin/docker run --rm --name a ${MOUNT} -v data:/data test:1`;
    const faults = { plan: [{ at: "5s", for: "1s", host: "box", ...fault }] };
    expect((await printedBy({ "a.service": unit }, MARKS, 2, { faults }))[1]).toBe("/data/a\n");
  });

  test("has its quadlet's settings, and sees neither the unit's variables nor the real machine", async () => {
    const quadlet = `EnvironmentFile=/etc/app.env\nEnvironment="B=two words"\nUser=77\nHostName=inner\nVolume=${at(".")}:/real\nExec=word\n[Service]\nEnvironment=C=unit`;
    const script = ": >/real/new; echo $A $B $C $UID $HOSTNAME $1 /real/*";
    expect(await printedBy({ "a.container": quadlet }, script, 1)).toEqual([
      '"file" two words 77 inner word /real/new\n',
    ]);
  });

  test("is reached by its published ports, and by its name on a shared network", async () => {
    const script = `test $1 && exec listen $1 80
      for to in box/80 box/81 box/82 box/83 a/80 b/80 c/80 127.0.0.1/80; do (: </dev/tcp/$to) 2>/dev/null && echo open $to; done`;
    const units = {
      "a.container": "ContainerName=a\nNetwork=app\nPublishPort=81:80\nExec=0.0.0.0",
      "b.service": `ExecStart=/usr/bin/podman run --name b -ip82:80 ${MOUNT} test:1 0.0.0.0`,
      "c.container": "ContainerName=c\nNetwork=app\nPublishPort=83:80\nExec=127.0.0.1",
      "d.container": "Network=app\n[Service]\nExecStartPre=/bin/sleep 2",
    };
    expect((await printedBy(units, script, 4))[3]?.match(/(?<=open ).*/g)).toEqual([
      "box/81",
      "box/82",
      "a/80",
    ]);
  });

  test("loses its name when it stops, which is no call outside of the simulation", async () => {
    const script = `test $1 && exec sleep 3
      for turn in 1 2; do (: </dev/tcp/a/80) 2>&1 | { read line; echo $line; }; sleep 4; done`;
    const units = {
      "a.container": "ContainerName=a\nNetwork=app\nExec=first",
      "b.container": "Network=app\n[Service]\nExecStartPre=/bin/sleep 1",
      // The run goes on until the last process ends.
      "c.container": "Exec=last\n[Service]\nExecStartPre=/bin/sleep 8",
    };
    const [, printed] = await printedBy(units, script, 3);
    expect(printed).toMatch(/refused\n.*not known\n$/);
    expect(printed).not.toContain("Orrery");
  });
});
