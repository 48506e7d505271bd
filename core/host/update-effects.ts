import { unreachable } from "../kernel/index.js";
import { applySlotFlags, type UpdateEffect } from "../models/update/index.js";
import { armTimer, type HostStep } from "./context.js";
import { packetBytes } from "./packet.js";
import type { HostState } from "./state.js";
import { FLATCAR_UPDATE_CONF } from "./vendor.js";

/** Performs an effect of the host's updater, whichever it is. */
export function performUpdate(step: HostStep, effect: UpdateEffect): void {
  const { out } = step;
  switch (effect.kind) {
    case "omaha":
      sendOmaha(step, effect);
      return;
    case "download":
      out.effects.push({
        kind: "download",
        id: effect.id,
        sizeBytes: effect.sizeBytes,
        offsetBytes: effect.offsetBytes,
      });
      return;
    case "slot-write":
      writeSlot(step, effect);
      return;
    case "slot-flags":
      applySlotFlags(step.host.slots, effect.changes);
      return;
    case "status-signal":
      step.inbox.push({
        to: "locksmith",
        stimulus: { kind: "update-status", status: effect.status },
      });
      return;
    case "arm-timer":
    case "cancel-timer":
      armTimer(step, "update", effect);
      return;
    default:
      unreachable(effect);
  }
}

function sendOmaha(step: HostStep, effect: Extract<UpdateEffect, { kind: "omaha" }>): void {
  const { updateNode } = step.host.config;
  // `SERVER=disabled` is how Flatcar's manual switches updates off: no request can be sent there.
  const isDisabled = /^SERVER="?disabled"?\s*$/m.test(
    step.host.files.get(FLATCAR_UPDATE_CONF) ?? "",
  );
  if (updateNode === null || isDisabled) {
    const reply = { ok: false, status: null } as const;
    step.inbox.push({ to: "update", stimulus: { kind: "omaha-reply", id: effect.id, reply } });
    return;
  }
  const request = { ...effect.request, track: updateGroupOf(step.host) };
  const packet = { kind: "omaha-request", id: effect.id, request } as const;
  step.out.effects.push({ kind: "send", to: updateNode, packet, bytes: packetBytes(packet) });
  const timer = `omaha:${effect.id}`;
  armTimer(step, "host", { kind: "arm-timer", timer, delay: OMAHA_TIMEOUT });
}

/** Returns the group as whose member update_engine asks for updates. It reads the file before each check. */
export function updateGroupOf({ config, files }: HostState): string {
  const groupIn = (path: string) =>
    /^GROUP=(.+)$/m.exec(files.get(path) ?? "")?.[1]?.replace(/^"(.*)"$/, "$1");
  const flatcars = config.flatcar ? groupIn(FLATCAR_UPDATE_CONF) : undefined;
  return flatcars ?? groupIn("/etc/coreos/update.conf") ?? config.update.track;
}

/** Changes the image in a slot on disk. The running slot is never written. */
function writeSlot(step: HostStep, effect: Extract<UpdateEffect, { kind: "slot-write" }>): void {
  const { host, out } = step;
  if (effect.slot === host.running) throw new Error(`${host.config.name} writes its running slot`);
  const slot = host.slots[effect.slot];
  slot.complete = false;
  slot.version = effect.version;
  if (effect.step === "begin") return;
  const { id, slot: name, version, sizeBytes } = effect;
  out.effects.push({ kind: "slot-write", id, slot: name, version, sizeBytes });
}

/** update_engine's timeout for connecting and for a reply, in µs. */
const OMAHA_TIMEOUT = 30_000_000;
