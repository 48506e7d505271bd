import { expect, test } from "vitest";
import { withQuadlets } from "./quadlet.js";

const HOME = "/var/home/ann/.config";
const LINGER = { "/var/lib/systemd/linger/ann": "" };
const quadlet = (port: number, target = "default") => ({
  [`${HOME}/containers/systemd/web.container`]: `[Container]\nImage=web\nPublishPort=${port}:80\nVolume=%h/web:/data\n[Install]\nWantedBy=${target}.target\n`,
});
const booted = (files: Record<string, string>, links = {}) =>
  withQuadlets(Object({ files, links }));
const WANTED = "/etc/systemd/system/multi-user.target.wants/web.service";

test.each([
  ["the user lingers", { ...quadlet(8080), ...LINGER }, true],
  ["a script lets the user linger", { ...quadlet(8080), "/a": "loginctl enable-linger ann" }, true],
  ["another user lingers", { ...quadlet(8080), "/var/lib/systemd/linger/bob": "" }, false],
  ["only a target of the system wants it", { ...quadlet(8080, "multi-user"), ...LINGER }, false],
  ["its port is privileged", { ...quadlet(80), ...LINGER }, false],
  [
    "its low port is open to users",
    { ...quadlet(80), ...LINGER, "/etc/sysctl.d/a.conf": "net.ipv4.ip_unprivileged_port_start=80" },
    true,
  ],
])("a rootless quadlet starts at boot if %s: %#", (_, files, starts) => {
  expect(WANTED in booted(files).links).toBe(starts);
});

test("a user's unit with Podman starts by its link, and %h is that user's home", () => {
  const unit = `${HOME}/systemd/user/web.service`;
  const { files, links } = booted(
    { [unit]: "[Service]\nExecStart=/usr/bin/podman run -v %h/web:/data web\n", ...LINGER },
    { [`${HOME}/systemd/user/default.target.wants/web.service`]: unit },
  );
  expect(files[links[WANTED] ?? ""]).toContain("-v /var/home/ann/web:/data");
});
