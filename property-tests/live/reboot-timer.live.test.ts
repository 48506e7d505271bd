import { once } from "node:events";
import { readFileSync, rmSync } from "node:fs";
import { type AddressInfo, connect, createServer } from "node:net";
import { pipeline } from "node:stream";
import { expect, inject, onTestFinished, test } from "vitest";
import { startUpdateService } from "../../adapters/update-service/testing/process.js";
import { labDown, labUp } from "../lab/index.js";
import { whyNot } from "./needs.js";
import { until } from "./program.js";
import { RolloutLab, settings } from "./rollout-lab.js";

const copy = (name: string, folder: string) =>
  `mkdir -p ${folder}; echo ${readFileSync(new URL(`../../deploy/host/${name}`, import.meta.url), "base64")} | base64 -d >${folder}/${name}`;

test.skipIf(whyNot("lab") !== null)(
  "the timer for hosts without Zincati waits for a slot, reboots, and frees it",
  async () => {
    await labDown(settings);
    onTestFinished(() => labDown(settings));
    const lab = new RolloutLab(await labUp(settings, 1, () => {}));
    onTestFinished(() => rmSync(lab.folder, { recursive: true }));
    const service = await startUpdateService(
      [process.execPath, inject("program")],
      lab.path("data"),
    );
    onTestFinished(async () => void (await service.stop()));
    const bridge = createServer((socket) =>
      pipeline(socket, connect(Number(new URL(service.url).port), "127.0.0.1"), socket, () => {}),
    ).listen(0, `${settings.network}.1`);
    onTestFinished(() => void bridge.close());
    await once(bridge, "listening");
    const { address, port } = bridge.address() as AddressInfo;
    // A host of the lab loses these files at each boot.
    const install = [
      copy("orrery-reboot", "/opt/bin"),
      copy("orrery-reboot.service", "/etc/systemd/system"),
      copy("orrery-reboot.timer", "/etc/systemd/system"),
      `echo ORRERY_SERVER=http://${address}:${port} >/etc/orrery-reboot.conf`,
    ].join("\n");
    const otherHost = async (step: string) => {
      const body = JSON.stringify({ client_params: { id: "other", group: "default" } });
      const headers = { "fleet-lock-protocol": "true" };
      return (await fetch(`${service.url}/v1/${step}`, { method: "POST", headers, body })).status;
    };
    const bootId = async () => (await lab.status("h1"))?.bootId;
    const first = await bootId();

    expect(await otherHost("pre-reboot")).toBe(200);
    await lab.run("h1", `${install}\ntouch /run/reboot-required; systemctl start orrery-reboot`);
    await until(30, "the reason in the journal", async () =>
      /status 409.*slot/.test(await lab.run("h1", "journalctl -u orrery-reboot")),
    );
    expect(await bootId()).toBe(first);

    await otherHost("steady-state");
    await lab.run("h1", "systemctl enable --now orrery-reboot.timer");
    await until(180, "the reboot", async () => ((await bootId()) ?? first) !== first);
    expect(await otherHost("pre-reboot")).toBe(409);

    await lab.run("h1", `${install}\nsystemctl start orrery-reboot`);
    expect(await otherHost("pre-reboot")).toBe(200);
  },
);
