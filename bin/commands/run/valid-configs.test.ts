import * as fc from "fast-check";
import { expect, test } from "vitest";
import { runs } from "../../../core/kernel/testing/sample.js";
import { inProcess } from "../../testing/in-process.js";
import { scratch } from "../../testing/program.js";

const { at, file } = scratch();

type Settings = Readonly<Record<string, readonly string[]>>;

/** After Flatcar's specification of update.conf, and locksmith's README. */
const UPDATE_CONF: Settings = {
  GROUP: ["stable", "beta", "alpha", "lts", "lts-2024", "5b810680-e36a-4879-b98a-4f989e80b899"],
  SERVER: ["https://updates.example.com/v1/update/", "http://updates.example.com:8000", "disabled"],
  FLATCAR_RELEASE_VERSION: ["0.0.0"],
  FLATCAR_RELEASE_BOARD: ["amd64-usr", "arm64-usr"],
  FLATCAR_RELEASE_APPID: ["{e96281a6-d1af-4bde-9a0a-97b76e56dc57}"],
  MACHINE_ALIAS: ["web 1"],
  PCR_POLICY_SERVER: ["https://pcr.example.com"],
  DOWNLOAD_USER: ["core"],
  DOWNLOAD_PASSWORD: ["a=b"],
  REBOOT_STRATEGY: ["reboot", "etcd-lock", "best-effort", "off", ""],
  LOCKSMITHD_GROUP: ["db", "rack/1 a", ""],
  LOCKSMITHD_ENDPOINT: [
    "http://127.0.0.1:2379",
    "https://a.example.com:2379,https://b.example.com:2379",
  ],
  LOCKSMITHD_ETCD_CAFILE: ["/etc/ssl/ca.pem"],
  LOCKSMITHD_ETCD_CERTFILE: ["/etc/ssl/client.pem"],
  LOCKSMITHD_ETCD_KEYFILE: ["/etc/ssl/client.key"],
  LOCKSMITHD_ETCD_USERNAME: ["locksmith"],
  LOCKSMITHD_ETCD_PASSWORD: ["example"],
};

const ZINCATI: Settings = {
  "agent.timing.steady_interval_secs": ["30", "300"],
  "cincinnati.base_url": ['"https://updates.example.com"'],
  "identity.group": ['"default"', '"workers"'],
  "identity.node_uuid": ['"e0f3745b108f471cbd4883c6fbed8cdd"'],
  "identity.rollout_wariness": ["0.0", "0.001", "0.5", "1.0"],
  "updates.allow_downgrade": ["true", "false"],
  "updates.enabled": ["true", "false"],
  "updates.periodic.time_zone": ['"UTC"', '"localtime"', '"America/Panama"'],
  "updates.strategy": [
    '"immediate"',
    '"fleet_lock"\nupdates.fleet_lock.base_url="http://lock.example.com"',
    '"periodic"\nupdates.periodic.window=[{ days = ["Sat", "Sunday"], start_time = "23:30", length_minutes = 60 }]',
  ],
};

const assignments = (settings: Settings, quotes: readonly string[]) =>
  Object.entries(settings).map(([key, values]) =>
    fc.option(
      fc.constantFrom(
        ...values.flatMap((value) => quotes.map((quote) => `${key}=${quote}${value}${quote}\n`)),
      ),
      { nil: "", freq: 2 },
    ),
  );

const rebootWindow = fc
  .tuple(
    fc.constantFrom("REBOOT_WINDOW", "LOCKSMITHD_REBOOT_WINDOW"),
    fc.constantFrom("00:00", "4:00", '"Thu 23:00"', "sun 23:59"),
    fc.constantFrom("1h", "1h30m", "1.5h", "90s", "1500ns"),
  )
  .map(([key, start, length]) => `${key}_START=${start}\n${key}_LENGTH=${length}\n`);

const system = fc.oneof(
  fc.record({
    head: fc.constant({ variant: "flatcar", version: "1.1.0" }),
    path: fc.constantFrom("/etc/flatcar/update.conf", "/etc/coreos/update.conf"),
    lines: fc.tuple(
      ...assignments(UPDATE_CONF, ["", '"', "'"]),
      fc.option(rebootWindow, { nil: "", freq: 2 }),
    ),
  }),
  fc.record({
    head: fc.constant({ variant: "fcos", version: "1.5.0" }),
    path: fc.constant("/etc/zincati/config.d/50-own.toml"),
    lines: fc.tuple(...assignments(ZINCATI, [""])),
  }),
);

const oneshot = (name: string, command: string, dependency = "") => ({
  name: `${name}.service`,
  enabled: true,
  contents: `[Unit]\n${dependency}\n[Service]\nType=oneshot\nExecStart=/usr/bin/${command}\n[Install]\nWantedBy=multi-user.target\n`,
});

const installer = fc.constantFrom<{ files?: object[]; units?: object[] }>(
  {},
  { files: [{ path: "/etc/extensions/a.raw", contents: { source: "https://example.com/a.raw" } }] },
  { units: [oneshot("layer", "rpm-ostree install -A tunnel")] },
  { units: [oneshot("rebase", "bootc switch example.com/os")] },
);

const NAMES =
  `tunnel.service tunnel.socket tunnel.timer tunnel.path tunnel.target vpn@a.service k3s.service
  kubelet.service etcd-member.service docker.service dokcer.service constructor.service`.split(
    /\s+/,
  );

const unit = fc.constantFrom(...NAMES).chain((name) => {
  const user = `use-${name.replace(/\W/g, "-")}`;
  return fc.constantFrom<{ name: string; [key: string]: unknown }>(
    { name, enabled: true },
    { name, mask: true },
    { name, enabled: true, dropins: [{ name: "a.conf", contents: "[Unit]\nDescription=a\n" }] },
    ...["Wants", "Requires"].map((key) => oneshot(user, "true", `${key}=${name}`)),
    ...["enable --now", "restart", "stop"].map((verb) =>
      oneshot(user, `systemctl ${verb} ${name}`),
    ),
  );
});

const config = fc
  .tuple(system, installer, fc.uniqueArray(unit, { selector: ({ name }) => name, maxLength: 4 }))
  .map(([{ head, path, lines }, { files = [], units = [] }, others]) => ({
    ...head,
    storage: { files: [...files, { path, overwrite: true, contents: { inline: lines.join("") } }] },
    systemd: { units: [...units, ...others] },
  }));

// A fraction in Zincati's wariness once ended a run with a stack trace, when the log hashed the host's state.
test("a valid config passes lint, and its run through an update ends with a verdict", async () => {
  const property = fc.property(config, async (butane) => {
    const lint = await inProcess("lint", file("host.bu", JSON.stringify(butane, null, 1)));
    expect(lint.code, lint.out + lint.err).toBe(0);
    const scenario = `orrery: 1
name: any
duration: 5m
hosts: [{ name: box, os: { version: 4230.2.0 }, butane_file: host.bu }]
releases: [{ version: 4230.2.0 }, { version: 4230.2.1, size: 1MB }]
update: { version: 4230.2.1 }
${butane.variant === "flatcar" ? "timeline: [{ at: 1m, do: attempt-update, hosts: box }]" : ""}`;
    const { out, err } = await inProcess(
      "run",
      file("s.yaml", scenario),
      "--out",
      at("a.orlog"),
      "--overwrite",
    );
    expect(out + err).toMatch(/^cluster +[A-Z]+/m);
    expect(out + err).not.toMatch(/^\s+at .*:\d+:\d+/m);
  });
  await fc.assert(property, { numRuns: runs(30) });
});
