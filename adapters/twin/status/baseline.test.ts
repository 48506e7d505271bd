import { expect, test } from "vitest";
import { parseStatus } from "./read.js";
import { lookAt, prints } from "./testing/mock-host.js";

const ENABLED = "UnitFileState=enabled\nSubState=running";

const socket = (port: number, state = "0A"): string =>
  `   0: 00000000:${port.toString(16).toUpperCase().padStart(4, "0")} 00000000:0000 ${state} 0:0\n`;

function statusOf(units: Readonly<Record<string, string>>, files = {}, journal = "") {
  const listed = Object.keys(units).map((name) => `${name} loaded active running Text`);
  const shown = Object.entries(units).map(
    ([name, text]) => `'${name}') printf '%s\\n\\n' 'Id=${name}\n${text}';;`,
  );
  const systemctl = `case $* in
*state=active*,activating*) ${prints(listed.join("\n"))}
;; show*) for a; do case $a in ${shown.join(" ")} esac; done; printf 'Id=x\\nLoadState=not-found\\n';;
is-system-running) echo running;; esac`;
  const journalctl = `case $* in *MESSAGE_ID=*) ${prints(journal)}\n;; esac`;
  return parseStatus("h1", lookAt({ files, programs: { systemctl, journalctl } }, true));
}

test.each([
  ["shop.service", ENABLED, "required"],
  ["shop.service", "UnitFileState=disabled\nSubState=running", "required"],
  ["own.service", "UnitFileState=static\nFragmentPath=/etc/systemd/system/own.service", "required"],
  ["nftables.service", "UnitFileState=enabled\nSubState=exited", "optional"],
  ["cups.service", `${ENABLED}\nTriggeredBy=cups.socket`, "optional"],
  ["polkit.service", "UnitFileState=disabled\nBusName=org.polkit", "optional"],
  [
    "dbus.service",
    "UnitFileState=static\nFragmentPath=/lib/systemd/system/dbus.service",
    "optional",
  ],
  ["worker.service", `${ENABLED}\nNRestarts=40\nExecMainStartTimestampMonotonic=1`, "optional"],
  ["loop.service", `${ENABLED}\nNRestarts=1\nExecMainStartTimestampMonotonic=89999000000`, "none"],
  ["apt-daily.service", "UnitFileState=static\nTriggeredBy=apt-daily.timer", "none"],
  ["run-u7.service", "UnitFileState=transient", "none"],
  ["user@1000.service", ENABLED, "none"],
  ["getty@tty1.service", ENABLED, "none"],
])("%s with %j is %s", (name, properties, need) => {
  const { baseline } = statusOf({ [name]: properties }) ?? {};
  expect(baseline).toEqual({
    required: [],
    optional: [],
    ...(need !== "none" && { [need]: [name] }),
  });
});

const WAITS = "ActiveState=activating\nSubState=auto-restart";
const RUNS_AGAIN = "NRestarts=7\nResult=success\nExecMainStartTimestampMonotonic=89999000000";
const failureOf = (name: string): string => `${name}: Failed with result 'exit-code'.`;

test.each([
  ["waits after its first crash", `${WAITS}\nNRestarts=0\nResult=core-dump`, "", true],
  ["waits after a clean exit", `${WAITS}\nNRestarts=7\nResult=success`, "", false],
  ["is being cleaned up", "ActiveState=deactivating\nNRestarts=7\nResult=timeout", "", true],
  ["runs again after a failure", `${RUNS_AGAIN}\nRestart=always`, failureOf("shop.service"), true],
  ["runs again by design", `${RUNS_AGAIN}\nRestart=always`, failureOf("my-shop.service"), false],
  ["restarts only after failures", `${RUNS_AGAIN}\nRestart=on-failure`, "", true],
  ["restarts only after successes", `${RUNS_AGAIN}\nRestart=on-success`, "", false],
])("a service behind a socket that %s", (_, properties, journal, hasCrashed) => {
  const units = { "shop.service": `TriggeredBy=shop.socket\n${properties}` };
  expect(statusOf(units, {}, journal)).toMatchObject({
    baseline: { required: [], optional: [] },
    restarted: [{ name: "shop.service", hasCrashed }],
  });
});

test.each([
  ["has recovered", "NRestarts=3\nRestart=on-failure\nExecMainStartTimestampMonotonic=1"],
  ["starts for the first time", "ActiveState=activating\nSubState=start\nNRestarts=0"],
  ["is the job of a timer", `TriggeredBy=shop.timer\n${WAITS}\nResult=exit-code`],
])("a service that %s is neither required nor counts as restarted", (_, properties) => {
  const status = statusOf({ "shop.service": properties });
  expect([status?.baseline?.required, status?.restarted]).toEqual([[], undefined]);
});

test("a service that no boot would start is named", () => {
  const status = statusOf({
    "a.service": ENABLED,
    "b.service": "UnitFileState=disabled",
    "c.service": "UnitFileState=disabled\nRequiredBy=a.service",
  });
  expect(status?.notEnabled).toEqual(["b.service"]);
});

test("what Pacemaker has started may move to another host", () => {
  const units = {
    "pacemaker.service": ENABLED,
    "nginx.service": "UnitFileState=disabled",
    "srv.mount": "Type=xfs",
    "home.mount": "Type=xfs\nUnitFileState=generated",
  };
  const { baseline } = statusOf(units, { "proc/net/tcp": `  sl\n${socket(80)}` }) ?? {};
  expect(baseline?.required).toEqual(["pacemaker.service", "mount /home"]);
});

test("mounts count unless they come and go", () => {
  const units = {
    "-.mount": "Type=ext4",
    "srv-my\\x2ddata.mount": "Type=nfs4",
    "home-ann.mount": "Type=nfs4",
    "run-user-0.mount": "Type=tmpfs",
    "var-lib-kubelet-pods-x.mount": "Type=ext4",
    "data-docker-merged.mount": "Type=overlay",
  };
  const files = { "proc/mounts": "/etc/auto.home /home autofs rw 0 0\n" };
  expect(statusOf(units, files)?.baseline?.required).toEqual(["mount /", "mount /srv/my-data"]);
});

test("ports count if they listen and are not chosen by chance", () => {
  const files = {
    "proc/net/tcp": `  sl\n${socket(22)}${socket(6010)}${socket(40_000)}${socket(81, "01")}`,
    "proc/net/tcp6": `  sl\n${socket(22)}${socket(443)}`,
  };
  const required = (unit: string) => statusOf({ [unit]: ENABLED }, files)?.baseline?.required;
  expect(required("ssh.service")).toEqual(["ssh.service", "port 22", "port 443"]);
  expect(required("kubelet.service")).toEqual(["kubelet.service"]);
});

test.each(["list-units", "show"])("a failed `systemctl %s` gives no baseline", (verb) => {
  const systemctl = `case $* in
${verb}*) echo no bus; exit 1;;
list-units*) echo shop.service loaded active running Shop;; esac`;
  const status = parseStatus("h1", lookAt({ programs: { systemctl } }, true));
  expect(status?.baseline).toBeUndefined();
  expect(status?.unread?.baseline).toBe("no bus");
});
