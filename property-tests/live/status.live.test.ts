import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { ModelComparison } from "../../core/checks/compare/index.js";
import type { Survey } from "../../core/operate/status/index.js";
import { labDown, labPaths, labUp, testLabSettings } from "../lab/index.js";
import { writeJumpConfig } from "./jump-host.js";
import { whyNot } from "./needs.js";
import { Orrery, rederiveFile, until } from "./program.js";

const reason = whyNot("lab");
const settings = testLabSettings(process.env);
const { sshConfig, hostList } = labPaths(settings);
let folder: string;
let jumpConfig: string;

beforeAll(async () => {
  if (reason !== null) return;
  await labDown(settings);
  const [first] = await labUp(settings, 3, () => {}, { etcd: true });
  folder = mkdtempSync(join(tmpdir(), "orrery-status-"));
  jumpConfig = writeJumpConfig(settings, { address: first?.address ?? "" }, folder);
});

afterAll(async () => {
  if (reason !== null) return;
  await labDown(settings);
  rmSync(folder, { recursive: true, force: true });
});

const on = (host: string, script: string) => execFileSync("ssh", ["-F", sshConfig, host, script]);

async function jsonOf<Result>(...words: readonly string[]): Promise<Result> {
  const command = new Orrery(...words, "--json");
  await command.exit();
  await until(5, `JSON, not: ${command.errorOutput}`, () => command.output.endsWith("\n}\n"));
  return JSON.parse(command.output) as Result;
}

/** Records the hosts while `act` runs, and compares the recording. */
async function observed(
  name: string,
  act: (observer: Orrery) => Promise<void>,
): Promise<ModelComparison> {
  const log = join(folder, name);
  const observer = new Orrery(
    "observe",
    "--hosts",
    hostList,
    "--ssh-config",
    sshConfig,
    "--every",
    "1s",
    "--out",
    log,
    "--json",
  );
  try {
    await observer.waitForMessage("3 of 3 hosts answered");
    await act(observer);
  } finally {
    expect(await observer.end("SIGINT")).toBe(0);
  }
  expect(rederiveFile(log).ok).toBe(true);
  expect(statSync(log).mode & 0o777).toBe(0o600);
  expect(readFileSync(log, "utf8")).not.toContain("hunter2");
  return jsonOf("compare", log);
}

const DROP_INS = "/run/systemd/system/etcd.service.d";

/** A restart takes a second, which can fall between two looks. So the new member waits until one has found it missing. */
async function crashEtcd(host: string, observer: Orrery): Promise<void> {
  const held = '[Service]\nExecStartPre=/bin/sh -c "while [ -e /run/held ]; do sleep .1; done"';
  on(host, `mkdir -p ${DROP_INS}; echo '${held}' >${DROP_INS}/held.conf; systemctl daemon-reload`);
  on(host, "touch /run/held; systemctl kill -s KILL etcd");
  const stopped = `{"host":"${host}","kind":"etcd.stopped"`;
  await until(40, "the end of the member", () => observer.output.includes(stopped));
  on(host, "rm /run/held");
  await until(40, "the restart", () => observer.output.includes('"restartTook"'));
  await observer.waitForMessage(`etcd started on ${host}`);
}

test.skipIf(reason !== null)(
  "a user with sudo and a restricted key sees all hosts behind a jump host",
  async () => {
    const { verdict, warnings, hosts, clusters } = await jsonOf<Survey>(
      "status",
      "--hosts",
      hostList,
      "--ssh-config",
      jumpConfig,
    );
    expect([verdict, warnings]).toEqual(["ok", []]);
    expect(clusters).toMatchObject([{ voters: 3, margin: 1 }]);
    // Only root can read the settings of etcd's process.
    const status = { system: "rauc", version: "1", etcd: { election: 2_000_000 } };
    expect(hosts).toMatchObject([{ status }, { status }, { status }]);
  },
);

test.skipIf(reason !== null)("of all timers, only one that may reboot is named", async () => {
  on("h1", "systemd-run -q --unit weekly-reboot --on-active=7d true");
  const { hosts } = await jsonOf<Survey>("status", "--hosts", hostList, "--ssh-config", sshConfig);
  on("h1", "systemctl stop weekly-reboot.timer");
  const timers = hosts.map(({ status }) => status?.unknownTimers);
  expect(timers).toEqual([["weekly-reboot.timer"], undefined, undefined]);
});

test.skipIf(reason !== null)(
  "a crash of the leader and a reboot are as the model says",
  async () => {
    const { clusters } = await jsonOf<Survey>(
      "status",
      "--hosts",
      hostList,
      "--ssh-config",
      sshConfig,
    );
    const { verdict, durations } = await observed("clean.orlog", async (observer) => {
      const leader = clusters[0]?.leader ?? "";
      await crashEtcd(leader, observer);
      await observer.waitForMessage("became leader");
      on(
        leader,
        "systemd-run -q --on-active=1ms --timer-property=AccuracySec=1ms systemctl reboot",
      );
      await observer.waitForMessage(`${leader} booted 1`);
    });
    expect(verdict).toBe("same");
    expect(durations.map(({ kind }) => kind)).toEqual(
      expect.arrayContaining(["restart", "election", "boot"]),
    );
  },
);

test.skipIf(reason !== null)("a slow stop and another election timeout are named", async () => {
  const unit =
    "[Service]\nExecStopPost=/bin/sleep 2\nEnvironment=TOKEN=hunter2\nExecStart=\nExecStart=/usr/bin/env ETCD_ELECTION_TIMEOUT=4000 /usr/bin/etcd";
  on(
    "h2",
    `systemctl is-system-running --wait; mkdir -p ${DROP_INS}; echo '${unit}' >${DROP_INS}/slow.conf; systemctl daemon-reload`,
  );
  const { differences } = await observed("planted.orlog", (observer) => crashEtcd("h2", observer));
  expect(differences.map(({ setting }) => setting).sort()).toEqual([
    "RestartSec= of etcd.service",
    "etcd.election",
  ]);
});
