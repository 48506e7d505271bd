import { HOUR, MINUTE } from "../../../core/kernel/index.js";
import {
  ERROR_CODE,
  type NebraskaPolicy,
  type OmahaEvent,
  type OmahaRequest,
} from "../../../core/models/update/index.js";
import {
  type Arch,
  type Change,
  type Contact,
  DEFAULT_POLICY,
  firstChanges,
} from "../../../core/operate/update-server/index.js";
import {
  byAda,
  FLATCAR,
  fleetLock,
  omaha,
} from "../../../core/operate/update-server/testing/questions.js";
import { type MemoryPort, memoryPort } from "./memory-port.js";

const PLATFORMS = ["qemu", "vmware", "ami"];

/** Of a usable release. Nothing downloads it. */
export const PAYLOAD = { url: "https://dl.test/", sha256: "ab".repeat(32), sizeBytes: 450_000_000 };

/** Names that must stay text in a page and in a spreadsheet, and one that is too long for a line. */
export const ODD_NAMES = [
  '=HYPERLINK("x"),<img src=x onerror=console.error(1)>',
  `ü${"long".repeat(30)}`,
];

/** The errors of hosts that fail. Each host has the platform `PLATFORMS[index % 3]`. */
const ERRORS: readonly (readonly [host: number, code: number])[] = [
  [10, ERROR_CODE.postinstallRunner],
  [13, ERROR_CODE.postinstallRunner],
  [16, ERROR_CODE.postinstallRunner],
  [11, ERROR_CODE.httpBase + 404],
  [12, ERROR_CODE.rolledBack],
  [14, ERROR_CODE.rolledBack],
];

function groupFor(track: string, channelId: string, rules: Partial<NebraskaPolicy> = {}): Change {
  const { safeModeSoak, ...plain } = DEFAULT_POLICY;
  const policy = {
    ...plain,
    maxUpdatesPerPeriod: 100,
    // The failed download doesn't count.
    halt: { failures: ERRORS.length - 1 },
    ...rules,
  };
  const id =
    channelId === FLATCAR.group.channelId && track === "stable"
      ? FLATCAR.group.id
      : `${track}-${channelId.slice(0, 4)}`;
  return {
    kind: "put-group",
    appId: FLATCAR.appId,
    group: { id, name: track, description: "", track, channelId, policy },
  };
}

function channelFor(id: string, name: string, arch: Arch): Change {
  return {
    kind: "put-channel",
    appId: FLATCAR.appId,
    channel: { id, name, color: "", arch },
    releaseId: null,
  };
}

const publish = (channelId: string, releaseId: string): Change => ({
  kind: "publish",
  appId: FLATCAR.appId,
  channelId,
  releaseId,
});

/**
 * A service in trouble. Its hosts are `m0`, `m1` and so on, with the names `web-0`, `web-1`.
 *
 * - 2.0.0 has passed the group canary (rollout 2), and has halted in stable for amd64 (1) and for aarch64 (3). Six hosts have
 *   failed, and `m15` has fallen silent. `m20` is cloned.
 * - 3.0.0 is paused in beta (4). 4.0.0 waits for approval, and 0.9.0 is a floor.
 * - Requests are refused for each reason but a full service.
 *
 * @param hosts - at least 30
 */
export async function haltedFleet(hosts: number): Promise<MemoryPort> {
  const port = memoryPort({ profile: "fixed", epoch: Date.UTC(2026, 0, 5) * 1_000 });
  const change = async (...changes: Change[]): Promise<void> => {
    for (const each of changes) {
      const result = await port.ask(byAda(each));
      if (!result.ok) throw new Error(result.message);
    }
  };
  const send = (index: number, more: Partial<OmahaRequest> = {}, event?: OmahaEvent) => {
    const { request } = omaha(`m${index}`, "1.0.0", event);
    const contact: Contact = {
      arch: index >= 25 && index % 5 === 0 ? "aarch64" : "amd64",
      alias: ODD_NAMES[index - 10] ?? `web-${index}`,
      address: `10.0.${index >> 8}.${index % 256}`,
      platform: PLATFORMS[index % 3] ?? "",
      firstVersion: index % 2 === 0 ? "0.5.0" : "1.0.0",
    };
    const track = index < 2 ? "canary" : index < 5 ? "beta" : "stable";
    return port.ask({ kind: "omaha", request: { ...request, track, ...more }, contact });
  };
  const updated = { version: "2.0.0", bootId: "second" };
  const stable = FLATCAR.group.channelId ?? "";
  await change(
    ...firstChanges(),
    channelFor("arm", "stable", "aarch64"),
    channelFor("beta", "beta", "amd64"),
    groupFor("stable", stable),
    groupFor("canary", stable, { stage: 1, soak: 30 * MINUTE }),
    groupFor("stable", "arm"),
    groupFor("beta", "beta"),
    ...["0.8.0", "0.9.0", "2.0.0", "3.0.0"].map((version) => FLATCAR.release(version, PAYLOAD)),
    FLATCAR.release("2.0.0", { ...PAYLOAD, id: "2.0.0-arm", arch: "aarch64" }),
    FLATCAR.release("4.0.0", PAYLOAD, false),
    FLATCAR.floor("0.9.0"),
    { kind: "put-reboot-group", group: { name: "spare", slots: 1, gates: [], etcd: [] } },
  );
  for (let index = 0; index < hosts; index++) await send(index);
  await change(FLATCAR.publish("2.0.0"), publish("arm", "2.0.0-arm"));
  for (const index of [0, 1]) for (const more of [{}, updated]) await send(index, more);
  port.advance(HOUR);
  for (const index of [0, 1]) await send(index, updated);
  port.advance(MINUTE);
  for (let index = 5; index < 10; index++)
    for (const more of [{}, updated]) await send(index, more);
  for (let index = 10; index <= 16; index++) await send(index);
  for (const [index, errorCode] of ERRORS)
    await send(index, { bootId: "second" }, { type: 3, result: 0, errorCode });
  port.advance(3 * HOUR);
  for (const bootId of ["clone", "first"]) await send(20, { bootId });
  await change(publish("beta", "3.0.0"), { kind: "steer-rollout", rollout: 4, action: "pause" });

  for (const machineId of ["edge-1", "edge-2"]) await send(25, { machineId, track: "edge" });
  await send(17, { machineId: "other", appId: "io.example.app" });
  await send(17, { machineId: "" });
  await send(17, { machineId: "odd", version: "latest" });
  for (const id of ["m17", "m18", "outsider"]) await port.ask(fleetLock("pre-reboot", id));
  const { request, ...lock } = fleetLock("steady-state", "worker-1");
  await port.ask({
    ...lock,
    request: { ...request, body: request.body.replace("default", "workers") },
  });
  return port;
}
