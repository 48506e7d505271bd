import { expect, test } from "vitest";
import { inProcess } from "../../testing/in-process.js";
import { scratch } from "../../testing/program.js";

const { at, file } = scratch();

const butane = (variant: string, body: string) =>
  `variant: ${variant}\nversion: ${variant === "fcos" ? "1.5.0" : "1.1.0"}\n${body}\n`;
const storage = (list: string, entry: string) => `storage: { ${list}: [{ ${entry} }] }`;
const mount = (path: string) =>
  storage("filesystems", `device: /dev/sdb, format: xfs, path: ${path}`);
const labelled = (rest: string) => storage("filesystems", `device: /dev/disk/by-label/${rest}`);
const bootDisk = (rest: string) =>
  storage("disks", `device: /dev/disk/by-id/coreos-boot-disk, ${rest}`);
const user = (rest: string) => `passwd: { users: [{ name: web, ${rest} }] }`;
const script = (mode: string, text: string, before = "") =>
  `${storage("files", `path: /opt/a, mode: ${mode}, contents: { inline: "${text}" }`)}
systemd: { units: [{ name: a.service, contents: "[Service]\\n${before}\\nExecStart=/opt/a" }] }`;
const OWNED = storage("files", "path: /etc/a, user: { name: web }, group: { name: web }");

test.each([
  ["fcos", storage("directories", "path: /data"), 1, "root directory"],
  ["fcos", mount("/data"), 1, "root directory"],
  ["fcos", mount("/mnt/a"), 1, "link to /var/mnt"],
  ["flatcar", storage("directories", "path: /usr/a"), 1, "read-only"],
  [
    "fcos",
    storage("files", 'path: /etc/systemd/user/a.service, contents: { inline: "[Unit]" }'),
    1,
    "SYSTEMD_LOAD",
  ],
  ["fcos", OWNED, 0, "the user web"],
  ["fcos", user("groups: [whel]"), 0, "the group whel"],
  ["fcos", user("uid: 1000"), 0, "both core and web"],
  ["fcos", user("no_create_home: true, ssh_authorized_keys: [a]"), 0, "no home"],
  ["fcos", "passwd: { users: [{ name: a }], groups: [{ name: a }] }", 0, "primary_group"],
  ["fcos", storage("files", "path: /etc/resolv.conf"), 0, "overwrite"],
  ["fcos", bootDisk("wipe_table: true"), 0, "wipe_table"],
  ["fcos", bootDisk("partitions: [{ number: 4, label: root, size_mib: 9000 }]"), 0, "resize"],
  [
    "flatcar",
    storage("disks", "device: /dev/sda, partitions: [{ number: 1, label: a }]"),
    0,
    "EFI-SYSTEM",
  ],
  ["flatcar", labelled("OEM, format: ext4"), 0, "btrfs"],
  ["flatcar", labelled("root, format: ext4"), 0, "Did you mean ROOT"],
  ["flatcar", labelled("ROOT, format: xfs, wipe_filesystem: true"), 0, "label: ROOT"],
  ["flatcar", script("0644", "#!/bin/sh"), 0, "execute bit"],
  ["flatcar", script("0755", "echo"), 0, "without #!"],
])("lint of %s with %s exits with %i and says %j", async (variant, body, code, words) => {
  const result = await inProcess("lint", file("a.bu", butane(variant, body)));
  expect(result).toMatchObject({ code, out: expect.stringContaining(words) });
});

test.each([
  ["flatcar", mount("/data")],
  ["fcos", mount("/var/mnt/a")],
  ["fcos", storage("directories", "path: /usr/local/a")],
  ["fcos", storage("directories", "path: /srv/a")],
  ["fcos", `${OWNED}\n${user("groups: [docker]")}`],
  ["fcos", `${OWNED}\nignition: { config: { merge: [{ source: "https://example.com/a" }] } }`],
  ["fcos", "boot_device: { layout: x86_64, mirror: { devices: [/dev/sda, /dev/sdb] } }"],
  ["fcos", "boot_device: { luks: { tpm2: true } }"],
  ["fcos", storage("disks", "device: /dev/sdb, wipe_table: true")],
  ["flatcar", labelled("ROOT, format: xfs, wipe_filesystem: true, label: ROOT")],
  ["flatcar", script("0644", "#!/bin/sh", "ExecStartPre=chmod +x /opt/a")],
])("lint finds nothing in %s with %s", async (variant, body) => {
  expect(await inProcess("lint", file("a.bu", butane(variant, body)))).toMatchObject({
    code: 0,
    out: "",
  });
});

test.each([
  ["a.service", "[Service]\nExecStart=/bin/consul -bind '{{ GetPrivateIP }}'"],
  ["a.service", "[Service]\nExecStart=/bin/ssh a b | c"],
  ["a.service", "[Service]\nExecStart=/bin/docker run --name a b"],
  ["user-data", '#cloud-config\nwrite_files:\n  - { path: /a, content: "__TOKEN__" }'],
  ["a.ign", '{"ignition":{"version":"3.3.0"},"storage":{"files":[{"path":"/data/ostree"}]}}'],
])("a guess about %s with %j is a warning that exits with 0", async (name, text) => {
  const { code, out } = await inProcess("lint", "--json", file(name, `${text}\n`));
  expect(JSON.parse(out).findings).toMatchObject([{ severity: "warning", isGuess: true }]);
  expect(code).toBe(0);
});

test.each([
  [OWNED, "", "UNKNOWN"],
  [OWNED, "processes: { ignition: {} }", "HEALTHY"],
  [mount("/data"), "", "UNHEALTHY"],
])("a run of %s with %j is %s, and its log repeats", async (body, rest, verdict) => {
  file("a.bu", butane("fcos", body));
  const scenario = file(
    "s.yaml",
    `orrery: 1\nname: s\nduration: 3m\nhosts: [{ name: a, os: { version: 42.1.0 }, butane_file: a.bu }]\n${rest}`,
  );
  const { out, err } = await inProcess("run", scenario, "--out", at("a.orlog"), "--overwrite");
  expect(out + err).toMatch(new RegExp(`^cluster +${verdict}`, "m"));
  expect(err).not.toContain("E_SCENARIO");
  expect(await inProcess("verify", at("a.orlog"))).toMatchObject({ code: 0 });
});
