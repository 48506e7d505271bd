import type { SystemdReplied } from "../../models/systemd/index.js";
import { cloudInitReplied, startCloudInit } from "../cloudinit.js";
import type { DaemonKind } from "../context.js";
import type { HostState } from "../state.js";
import { isVendorUnit } from "../vendor.js";

/** coreos-cloudinit. */
export const cloudInitDaemon: DaemonKind<SystemdReplied> = {
  name: "coreos-cloudinit",
  address: "cloud-init",
  // A unit of the user's that runs coreos-cloudinit would apply the same config again, within itself.
  matches: (program, _host, { unit }) => program === "coreos-cloudinit" && isVendorUnit(unit),
  start: startCloudInit,
  deliver: cloudInitReplied,
  stop: ({ host }) => clear(host),
  clear,
};

function clear(host: HostState): void {
  host.cloudInit = null;
}
