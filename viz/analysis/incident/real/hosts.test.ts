import { describe, expect, test } from "vitest";
import { importTexts } from "../../../../adapters/explain/import/testing/import-texts.js";
import { compareBoots, formatBoots } from "../../compare/index.js";
import { facts, Timeline } from "../../timeline/index.js";
import { problemsIn, storyOf } from "../index.js";

/** A journal as `journalctl -o short-iso` prints it, from lines such as `03:11:58 tag: message`. */
const journal = (host: string, text: string): string =>
  text
    .trim()
    .replace(
      /^ *(?:\+(\d) )?(\d\d:\d\d:\d\d) /gm,
      (_, days = 0, time) => `2025-03-1${days}T${time}+0000 ${host} `,
    )
    .replace(/^ +--/gm, "--");

function read(hosts: Readonly<Record<string, string>>): Timeline {
  const files = Object.entries(hosts).map(([host, text]) => [`${host}.log`, journal(host, text)]);
  const { header, records } = importTexts(Object.fromEntries(files));
  return Timeline.of(header, records);
}

/** Half an hour in which nothing happens. */
const routine = (hour: string): string =>
  Array.from({ length: 30 }, (_, i) => {
    const time = `${hour}:${10 + i}:00`;
    return `${time} systemd[1]: Starting motdgen.service - Generate motd...
      ${time} systemd[1]: motdgen.service: Deactivated successfully.
      ${time} systemd[1]: Finished motdgen.service - Generate motd.`;
  }).join("\n");

const EXIT = (unit: string, how = "exited, status=1/FAILURE") =>
  `systemd[1]: ${unit}: Main process exited, code=${how}`;

/** The cause, the line that shows it, and the journal. */
const EXCERPTS: readonly (readonly [string, number, string])[] = [
  [
    "bad-configuration",
    1,
    `10:00:00 nginx[7]: nginx: [emerg] unknown directive "lisen" in /etc/nginx.conf:3
    10:00:00 ${EXIT("nginx.service")}`,
  ],
  [
    "bad-configuration",
    1,
    `10:00:00 (app)[7]: app.service: Failed at step EXEC spawning /opt/app: No such file or directory
    10:00:00 ${EXIT("app.service", "exited, status=203/EXEC")}`,
  ],
  [
    "port-in-use",
    1,
    `10:00:00 app[7]: error: listen tcp :80: bind: address already in use
    10:00:00 ${EXIT("app.service")}`,
  ],
  [
    "oom-kill",
    2,
    `10:00:00 kernel: sshd invoked oom-killer: gfp_mask=0x0, order=0
    10:00:00 kernel: Out of memory: Killed process 7 (app) total-vm:9kB
    10:00:01 ${EXIT("app.service", "killed, status=9/KILL")}`,
  ],
  [
    "watchdog-timeout",
    1,
    `10:00:00 systemd[1]: app.service: Watchdog timeout (limit 3min)!
    10:00:02 ${EXIT("app.service", "dumped, status=6/ABRT")}`,
  ],
  [
    "start-timeout",
    2,
    `10:00:00 systemd[1]: Starting The App...
    10:01:30 systemd[1]: app.service: start operation timed out. Terminating.
    10:01:30 systemd[1]: Failed to start The App.`,
  ],
  [
    "dependency-failed",
    1,
    `10:00:00 systemd[1]: Timed out waiting for device dev-sdb.device - /dev/sdb.
    10:00:00 systemd[1]: Dependency failed for var-lib-app.mount - /var/lib/app.`,
  ],
  [
    "dependency-failed",
    1,
    `10:00:00 ${EXIT("db.service")}
    10:00:00 systemd[1]: Dependency failed for The App.
    10:00:00 systemd[1]: app.service: Job app.service/start failed with result 'dependency'.`,
  ],
  [
    "ordering-cycle",
    1,
    `10:00:00 systemd[1]: a.service: Found ordering cycle on b.service/start
    10:00:00 systemd[1]: a.service: Job b.service/start deleted to break ordering cycle starting with a.service/start`,
  ],
  ["kernel-panic", 1, "10:00:00 kernel: Kernel panic - not syncing: Fatal exception in interrupt"],
  ["disk-error", 1, "10:00:00 kernel: blk_update_request: I/O error, dev sda, sector 8"],
  [
    "unclean-reboot",
    1,
    `10:00:00 cron[9]: (root) CMD (true)
    -- Reboot --
    10:04:00 kernel: Linux version 6.6.1 (builder) #1 SMP`,
  ],
  [
    "unclean-reboot",
    1,
    `10:00:00 cron[9]: (root) CMD (true)
    10:04:00 kernel: [    0.000000] Linux version 6.6.1 (builder) #1 SMP`,
  ],
  [
    "reboot-by-update",
    1,
    `10:00:00 zincati[9]: [INFO  zincati::update_agent::actor] update staged: 41.1
    10:00:01 zincati[9]: [INFO  zincati::update_agent::actor] update finalized: 41.1
    10:00:01 systemd-logind[8]: System is rebooting.`,
  ],
  [
    "update-server-error",
    1,
    "10:00:00 zincati[9]: [ERROR] failed to check Cincinnati for updates: server-side error, code 502",
  ],
  [
    "dns-failure",
    1,
    `10:00:00 update_engine[9]: E0310 10:00:00.000001 9 libcurl_http_fetcher.cc:243] Unable to get http response code: Could not resolve host: u
    10:00:01 update_engine[9]: E0310 10:00:01.000001 9 update_attempter.cc:619] Update failed.`,
  ],
  [
    "update-download-failed",
    2,
    `10:00:00 zincati[9]: [ERROR zincati::update_agent::actor] failed to stage deployment: rpm-ostree deploy failed:
    10:00:00 zincati[9]:     error: While pulling fedora/stable: Timeout was reached`,
  ],
  [
    "update-signature-invalid",
    1,
    "10:00:00 rauc[9]: Installation 0a1b2c3d failed: signature verification failed: Verify error: certificate has expired",
  ],
  [
    "update-finalize-failed",
    1,
    `10:00:00 update_engine[9]: E0310 10:00:00.000001 9 postinstall_runner_action.cc:84] Postinst command failed with code: 1
    10:00:01 update_engine[9]: E0310 10:00:01.000001 9 omaha_request_action.cc:626] HTTP reported success but Omaha reports an error.`,
  ],
  [
    "boot-partition-full",
    1,
    `10:00:00 ostree[9]: error: Installing kernel: regfile copy: No space left on device
    10:00:00 systemd[1]: ostree-finalize-staged.service: Failed with result 'exit-code'.`,
  ],
  [
    "lock-service-unreachable",
    1,
    "10:00:00 zincati[9]: [ERROR zincati::strategy] lock-manager pre-reboot failure: client-side error: connection refused",
  ],
  [
    "reboot-lock-held",
    1,
    "10:00:00 locksmithd[9]: Failed to acquire lock: semaphore is at 0. Retrying in 10s.",
  ],
  [
    "reboot-blocked",
    1,
    `10:00:00 kured[9]: level=warning msg="Reboot blocked: 1 matching pods: [backup]"`,
  ],
  [
    "disk-pressure",
    1,
    `10:00:00 kubelet[9]: I0310 10:00:00.000001 9 eviction_manager.go:369] "Eviction manager: attempting to reclaim" resourceName="ephemeral-storage"`,
  ],
  [
    "container-runtime-hung",
    1,
    `10:00:00 kubelet[9]: E0310 10:00:00.000001 9 kubelet.go:1] "Skipping pod synchronization" err="PLEG is not healthy: pleg was last seen active 3m5.1s ago; threshold is 3m0s"`,
  ],
  [
    "etcd-timeout",
    1,
    "10:00:00 fleetd[9]: ERROR server.go:1: Server monitor triggered: Monitor timed out before successful heartbeat",
  ],
];

test.each(EXCERPTS)("an excerpt shows %s in line %i", (kind, line, text) => {
  const { rootCause } = storyOf(read({ h1: text }));
  expect([rootCause.kind, rootCause.hosts, rootCause.evidence[0]?.line]).toEqual([
    kind,
    ["h1"],
    line,
  ]);
});

describe("no cause is guessed", () => {
  test("for a process that SIGKILL ended, although the kernel killed another one", () => {
    const timeline = read({
      h1: `10:00:00 kernel: Out of memory: Killed process 8 (backup) total-vm:9kB
        10:00:01 ${EXIT("app.service", "killed, status=9/KILL")}`,
    });
    const problem = problemsIn(timeline).find(({ names }) => names.includes("app.service"));
    const story = storyOf(timeline, problem);
    expect(story.rootCause.kind).toBe("unknown");
    expect(story.notKnown).toEqual(["what killed app.service: see `journalctl -k` on h1"]);
  });

  test("for last words that no rule knows, which are quoted", () => {
    const story = storyOf(
      read({ h1: `10:00:00 app[7]: error: no luck\n10:00:00 ${EXIT("app.service")}` }),
    );
    expect(story.rootCause).toMatchObject({ kind: "process-failed", basis: "one-of" });
    expect(story.sentence).toContain('it ended with "error: no luck"');
  });

  test.each([
    ["one unit", "10:00:00 app[7]: hello\n-- Reboot --\n10:04:00 app[5]: hello"],
    [
      "the kernel",
      "10:00:00 kernel: eth0: up\n-- Reboot --\n10:04:00 kernel: Linux version 6.6.1 (b) #1",
    ],
  ])("for a reboot in a journal that has only %s", (_, text) => {
    const timeline = read({ h1: text });
    expect([...facts(timeline, ["host.down"])].map(({ data }) => data.reason)).toEqual([
      "unexplained-reboot",
    ]);
    expect(storyOf(timeline).rootCause.kind).toBe("unknown");
  });
});

test("the noise of a healthy journal is no incident", () => {
  const timeline = read({
    h1: `${routine("01")}
      02:00:00 update_engine[9]: E0310 02:00:00.000001 9 omaha_request_action.cc:1] Omaha request network transfer failed.
      02:00:00 update_engine[9]: E0310 02:00:00.000002 9 update_attempter.cc:1] Update failed.
      02:10:00 zincati[9]: [ERROR zincati::cincinnati] failed to check Cincinnati for updates: server-side error, code 502
      02:20:00 systemd[1]: user@1000.service: Failed with result 'timeout'.
      02:20:00 systemd[1]: sshd@4-10.0.0.1:22-10.0.0.9:5.service: Failed with result 'exit-code'.
      02:21:00 systemd[1]: Dependency failed for SSSD NSS Service responder socket.
      02:22:00 kernel: blk_update_request: I/O error, dev fd0, sector 0
      02:23:00 kubelet[9]: E0310 02:23:00.000001 9 w.go:1] inotify_add_watch /x: no space left on device
      02:24:00 kubelet[9]: E0310 02:24:00.000001 9 k.go:1] skipping pod synchronization - [PLEG is not healthy: pleg was last seen active 2562047h47m16.8s ago; threshold is 3m0s]
      02:30:00 systemd[1]: Starting fwupd-refresh.service - Refresh fwupd metadata...
      02:30:01 ${EXIT("fwupd-refresh.service")}
      02:30:01 systemd[1]: Failed to start fwupd-refresh.service - Refresh fwupd metadata.
      02:45:00 update_engine[9]: I0310 02:45:00.000001 9 update_attempter.cc:1] Update successfully applied, waiting to reboot.
      02:45:00 locksmithd[9]: Failed to acquire lock: semaphore is at 0. Retrying in 10s.
      02:50:00 locksmithd[9]: Reboot sent. Going to sleep.
      02:50:00 systemd[1]: Stopping app.service - The App...
      02:50:01 ${EXIT("app.service", "exited, status=143/n/a")}
      02:50:01 systemd[1]: app.service: Failed with result 'exit-code'.
      -- Reboot --
      02:51:00 kernel: Linux version 6.6.2 (builder) #1 SMP
      02:51:01 systemd-journald[3]: File /var/log/journal/x/system.journal corrupted or uncleanly shut down, renaming and replacing.
      02:51:05 systemd[1]: Started app.service - The App.
      02:51:10 locksmithd[9]: Unlocked existing lock for this machine
      ${routine("03")}`,
  });
  expect(problemsIn(timeline).map(({ text }) => text)).toEqual([]);
  expect(storyOf(timeline).rootCause.kind).toBe("none");
});

test("a journal that is mostly the lines of other programs shows no incident", () => {
  const chatter = Array.from({ length: 200 }, () => "02:00:00 app[7]: GET / 200").join("\n");
  expect(storyOf(read({ h1: `${routine("01")}\n${chatter}` })).rootCause.kind).toBe("none");
});

test("a unit that fleet schedules on a machine without a log is not said to be down", () => {
  const timeline = read({
    h1: "10:00:00 fleetd[9]: INFO engine.go:1: Scheduled Unit(a.service) to Machine(e03b)",
  });
  expect(problemsIn(timeline)).toEqual([]);
});

describe("a host that waits for the reboot lock", () => {
  const waits = (message: string) => `${routine("01")}\n02:00:00 ${message}\n04:00:00 ${message}`;

  test("is explained by the holder that never came back", () => {
    const { rootCause } = storyOf(
      read({
        h1: waits("locksmithd[9]: Failed to acquire lock: semaphore is at 0. Retrying in 5m0s."),
        h2: `01:00:00 locksmithd[9]: locksmithd starting currentOperation="UPDATE_STATUS_IDLE" strategy="etcd-lock"
          01:50:00 locksmithd[9]: Reboot sent. Going to sleep.`,
      }),
    );
    expect([rootCause.kind, rootCause.hosts]).toEqual(["stale-reboot-lock", ["h2"]]);
  });

  test("is explained by the drain of the holder", () => {
    const timeline = read({
      h1: waits('kured[9]: level=warning msg="Lock already held: h2"'),
      h2: `01:50:00 kured[9]: level=info msg="Draining node h2"
        03:59:00 kured[9]: error when evicting pods/"db-0" -n "db" (will retry after 5s): Cannot evict pod as it would violate the pod's disruption budget.`,
    });
    const problem = problemsIn(timeline).find(({ names }) => names.includes("h1"));
    expect(storyOf(timeline, problem).sentence).toContain(
      "h2 held it, and a disruption budget refused the eviction of db-0",
    );
  });
});

test("an old systemd's descriptions become names, and the lines of a failure one fact", () => {
  const timeline = read({
    h1: `10:00:00 systemd[1]: Started The App.
      10:00:05 systemd[1]: app.service: main process exited, code=exited, status=2/INVALIDARGUMENT
      10:00:05 systemd[1]: Unit app.service entered failed state.
      10:00:05 systemd[1]: app.service failed.
      10:00:06 systemd[1]: app.service holdoff time over, scheduling restart.
      10:00:06 systemd[1]: Stopped The App.
      10:00:06 systemd[1]: start request repeated too quickly for app.service
      10:00:06 systemd[1]: Failed to start The App.`,
  });
  expect(
    [...facts(timeline, ["systemd.unit"])].map(
      ({ data }) => `${data.unit} ${data.sub} ${data.result}`,
    ),
  ).toEqual([
    "app.service running success",
    "app.service failed exit-code",
    "app.service auto-restart exit-code",
    "app.service failed start-limit-hit",
  ]);
});

test("a fault of the host just before an unexplained failure is its inferred cause", () => {
  const timeline = read({
    h1: `10:00:00 kernel: blk_update_request: I/O error, dev sda, sector 8
      10:00:02 ${EXIT("app.service")}`,
  });
  const problem = problemsIn(timeline).find(({ names }) => names.includes("app.service"));
  expect(storyOf(timeline, problem).rootCause).toMatchObject({
    kind: "disk-error",
    basis: "inferred",
  });
});

test("a running unit that times out is not said to have started too slowly", () => {
  const h1 = `10:00:00 systemd[1]: Started app.service.
    10:00:40 systemd[1]: app.service: Failed with result 'timeout'.`;
  expect(storyOf(read({ h1 })).rootCause.kind).toBe("unknown");
});

describe("boots are compared", () => {
  type Boot = readonly [later: string, ...units: string[]];
  const on = (version: number): string =>
    `update_engine[9]: <app appid="{e96281a6}" version="${version}.0" track="stable">`;

  /** Boots of an hour each. A unit with `!` fails. */
  function boots(...all: Boot[]): string {
    const texts = all.map(([later, ...units], hour) => {
      const starts = units.map((unit) =>
        unit.startsWith("!")
          ? EXIT(`${unit.slice(1)}.service`)
          : `systemd[1]: Started ${unit}.service.`,
      );
      const stops = units
        .filter((unit) => !unit.startsWith("!"))
        .map((unit) => `systemd[1]: Stopped ${unit}.service.`);
      const shutdown = ["systemd-logind[8]: System is rebooting.", ...stops];
      const at = (time: string, lines: string[]) => lines.map((line) => `1${hour}:${time} ${line}`);
      return [
        ...at("00:00", ["systemd-journald[3]: Journal started", ...starts]),
        ...at("00:09", ["systemd[1]: Reached target multi-user.target - Multi-User System."]),
        ...at("01:00", later.split("\n")),
        ...at("59:00", hour < all.length - 1 ? shutdown : ["cron[9]: (root) CMD (true)"]),
      ].join("\n");
    });
    return texts.join("\n-- Reboot --\n");
  }
  const broken = boots([on(1), "app", "!old"], [on(2), "!app", "!old"]);

  test("what is new leads, and only that gets the advice to go back", () => {
    const timeline = read({ h1: broken });
    const [first, second] = problemsIn(timeline).map((one) => storyOf(timeline, one));
    expect(first?.sentence).toMatch(
      /^app.service .* ran on 1.0, but failed from the first boot of 2.0/,
    );
    expect(first?.next).toContain("try 1.0 again on h1");
    expect(second?.sentence).toMatch(/^old.service .* on 1.0 too/);
    expect(second?.next).not.toContain("1.0");
    expect(formatBoots(compareBoots(timeline))).toMatch(
      /h1 +2 .* 2\.0 +app.service and old.service +-/,
    );
  });

  test.each([
    ["but h2 ran it on 2.0", boots([on(2), "app"])],
    ["h2 had this on 1.0 too", boots([on(1), "!app"])],
  ])("another host speaks for the release: %s", (words, h2) => {
    const timeline = read({
      h1: boots([on(1), "app"], [on(2), "!app"]),
      h2,
    });
    expect(storyOf(timeline).sentence).toContain(words);
    expect(storyOf(timeline).next).not.toContain("rollout");
  });

  test.each([
    ["failed", ["!app"]],
    ["missing", []],
  ])("a %s unit and the fallback after it are one problem", (_, units) => {
    const timeline = read({ h1: boots([on(1), "app"], [on(2), ...units], [on(1), "app"]) });
    expect(problemsIn(timeline)).toHaveLength(1);
    expect(storyOf(timeline).sentence).toMatch(/^app.service .* of 2.0, until h1 went back/);
  });

  test.each([
    ["a good release", boots([on(1), "app"], [on(2), "app"])],
    ["a unit that is gone without an update", boots([on(1), "app"], [on(1)])],
    ["a unit that did not always run", boots([on(1)], [on(1), "app"], [on(2)])],
    ["a filtered journal", boots([on(1), "app"], [on(2)]).replace(/11:00:09.*\n/, "")],
  ])("%s is no problem", (_, h1) => {
    expect(problemsIn(read({ h1 }))).toEqual([]);
  });

  test.each([
    ["a later boot", boots([on(1), "app"], [on(2), "app"], [on(2), "!app"])],
    ["the job of a timer", boots([on(1)], [`${on(2)}\n${EXIT("app.service")}`])],
  ])("a failure in %s is not new with the release", (_, h1) => {
    expect(storyOf(read({ h1 })).sentence).toMatch(/^app.service [^;]*$/);
  });

  test.each([
    [0, ["h1 installed os-2.raucb, but booted the previous release again"]],
    [1, []],
  ])("RAUC writes slot 1 and then runs slot %i", (slot, texts) => {
    const install = [
      "rauc[9]: input bundle: /tmp/os-2.raucb",
      "rauc[9]: installing /tmp/os-2.raucb: Updating slot rootfs.1",
      "rauc[9]: installing `/tmp/os-2.raucb` succeeded",
    ];
    const h1 = boots(
      [install.join("\n")],
      [`rauc[9]: rauc mark: marked slot rootfs.${slot} as good`],
    );
    expect(problemsIn(read({ h1 })).map(({ text }) => text)).toEqual(texts);
  });
});
