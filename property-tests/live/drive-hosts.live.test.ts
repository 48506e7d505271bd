import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { OpenSshShell, shellWord } from "../../adapters/clients/ssh/index.js";
import { labDown, labPaths, labUp, testLabSettings } from "../lab/index.js";
import { EtcdServer } from "./etcd-server.js";
import { writeJumpConfig } from "./jump-host.js";
import { whyNot } from "./needs.js";
import { Orrery, rederiveFile, until } from "./program.js";

const settings = testLabSettings(process.env);

/** It notes when it runs, on a disk that the test can read without SSH. */
const BEATING =
  "[Service]\nExecStart=/bin/sh -c 'while date +%%s%%N >>/disk/beats; do sleep 0.2; done'\n";
const SLOW_GENERATOR = "/run/systemd/system-generators/slow";

describe.skipIf(whyNot("lab") !== null)("as a user with sudo behind a jump host", () => {
  let etcd: EtcdServer;
  let folder: string;
  let config: string;
  let orrery: Orrery;

  const drive = (...more: string[]): Orrery => {
    const hosts = ["--ssh-config", config, "--host", "h1", "--host", "h2"];
    return new Orrery("drive", "--etcd", etcd.url, ...hosts, "--ttl", "10s", ...more);
  };
  const start = async (name: string, text: string): Promise<void> => {
    const file = join(folder, name);
    writeFileSync(file, text);
    const fleet = new Orrery("fleet", "--etcd", etcd.url, "start", "--no-block", file);
    expect(await fleet.exit()).toBe(0);
  };
  const on = async (host: string, script: string): Promise<string> => {
    const shell = new OpenSshShell({ host }, { config });
    return (await shell.run(script, { timeoutMs: 120_000, root: true })).stdout.trim();
  };
  const disk = (host: string, name: string): string =>
    join(labPaths(settings).host(host), "disk", name);
  const beats = (host: string): number[] =>
    existsSync(disk(host, "beats"))
      ? readFileSync(disk(host, "beats"), "utf8").trim().split("\n").map(Number)
      : [];

  beforeAll(async () => {
    await labDown(settings);
    const [, , bastion] = await labUp(settings, 3, console.log);
    etcd = await EtcdServer.create();
    folder = mkdtempSync(join(tmpdir(), "orrery-drive-"));
    config = writeJumpConfig(settings, { address: bastion?.address ?? "" }, folder);
  });

  afterAll(async () => {
    await orrery?.end("SIGKILL");
    await etcd.remove();
    await labDown(settings);
    rmSync(folder, { recursive: true, force: true });
  });

  test("a daemon-reload of 16 s loses no host, and a second drive is refused meanwhile", async () => {
    const generator = shellWord('#!/bin/sh\nrm "$0"; sleep 16');
    const plant = `mkdir -p $(dirname ${SLOW_GENERATOR}); echo ${generator} >${SLOW_GENERATOR}; chmod +x ${SLOW_GENERATOR}`;
    await Promise.all([on("h1", plant), on("h2", plant), start("beat.service", BEATING)]);
    orrery = drive("--apply", "--out", join(folder, "drive.orlog"));
    await orrery.waitForMessage("LoadUnit beat.service");
    const second = drive("--apply");
    expect(await second.exit()).toBe(2);
    expect(second.errorOutput).toContain("another drive");
    await orrery.waitForMessage("beat.service is active");
    const host = /(\w+): beat.service is active/.exec(orrery.errorOutput)?.[1] ?? "";
    expect(await on(host, `ls ${SLOW_GENERATOR}`)).toBe("");
    expect(orrery.errorOutput).not.toContain(": lost");
  });

  test("a host that loses only SSH has stopped its unit before another starts it", async () => {
    await until(10, "a beat", () => beats("h1").length + beats("h2").length > 0);
    const [from, to] = beats("h1").length > 0 ? (["h1", "h2"] as const) : (["h2", "h1"] as const);
    const rule = "ipproto 6 sport 22 blackhole";
    const block = `sleep 1; ip rule add ${rule}; until [ -e /disk/open ]; do sleep 0.2; done; ip rule del ${rule}`;
    await on(from, `systemd-run sh -c ${shellWord(block)}`);
    await until(60, "the unit to move", () => beats(to).length > 5);
    expect(Math.max(...beats(from))).toBeLessThan(Math.min(...beats(to)));

    writeFileSync(disk(from, "open"), "");
    await orrery.waitForMessage(`${from}: UnloadUnit beat.service`);
    expect(await orrery.end("SIGINT")).toBe(0);
    expect(orrery.errorOutput).not.toMatch(/exited|could not be removed/);
    expect(await on(to, "systemctl is-active beat orrery-fence")).toBe("active\ninactive");
    expect(rederiveFile(join(folder, "drive.orlog"))).toMatchObject({ ok: true });
    expect(statSync(join(folder, "drive.orlog")).mode & 0o777).toBe(0o600);
  });

  test("a dry run then finds no changes", async () => {
    orrery = drive("--for", "10m");
    await orrery.waitForMessage("beat.service is active");
    expect(await orrery.end("SIGINT")).toBe(0);
    expect(orrery.output).toBe("");
    expect(orrery.errorOutput).toContain("\n0 changes would be made");
  });

  test("a start that fails is named and ends with 1, and other units go on", async () => {
    await start("bad.service", "[Service]\nType=oneshot\nExecStart=/bin/false\n");
    orrery = drive("--apply");
    await orrery.waitForMessage('the job to start bad.service ended with "failed"');
    await orrery.waitForMessage("bad.service failed (exit-code)");
    await orrery.waitForMessage("beat.service is active");
    expect(await orrery.end("SIGINT")).toBe(1);
    const states = await Promise.all(
      ["h1", "h2"].map((host) => on(host, "systemctl is-active beat")),
    );
    expect(states.sort()).toEqual(["active", "inactive"]);
  });

  test("a drive that is killed removes its fences, so the units go on", async () => {
    orrery = drive("--apply");
    await orrery.waitForMessage("h1: registered");
    const lease = "ls /run/orrery-fence/lease";
    expect(await on("h1", lease)).not.toBe("");
    await orrery.end("SIGKILL");
    await until(5, "the fence to go", async () => (await on("h1", lease)) === "");
  });

  test("a shared connection works again after a reboot", async () => {
    const shell = new OpenSshShell({ host: "h2" }, { config, shared: true });
    const run = (script: string) => shell.run(script, { timeoutMs: 20_000, root: true });
    await run("touch /run/before");
    await run("systemctl reboot").catch(() => {});
    await until(30, "the reboot", () =>
      run("test -e /run/before").then(
        ({ code }) => code === 1,
        () => false,
      ),
    );
    await shell.close();
  });
});
