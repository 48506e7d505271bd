/** Tells two builds of one version apart. To RAUC a version is free text, which a new build need not change. */

import { armedSlot, bootedSlot, type SlotStatus } from "../../../core/operate/status/index.js";
import type { Part } from "../steps/index.js";
import type { Examined, Finding } from "./evidence.js";

/** So many digits of a checksum are shown. */
const DIGITS = 12;

/** The slot that the controller would accept as the release without writing it: it runs, or an earlier driver has armed it. */
export function slotWith({ note, status }: Examined, version: string): SlotStatus | undefined {
  if (status.version === version) return bootedSlot(status);
  const isWritten = note?.version === version && ["installed", "rebooting"].includes(note.phase);
  const armed = armedSlot(status);
  return isWritten && (armed?.version ?? version) === version ? armed : undefined;
}

/** Compares the checksums that a host has recorded for a slot with those of the image `name`. */
export function compareBuilds(
  slot: SlotStatus | undefined,
  parts: readonly Part[],
  name: string,
  version: string,
): Finding {
  const recorded = new Map(Object.entries(slot?.checksums ?? {}));
  const compared = parts.filter(
    ({ slotClass, sha256 }) => sha256 !== null && recorded.has(slotClass),
  );
  if (compared.length === 0)
    return { result: "remark", text: `has ${version}, but no checksum to compare with ${name}` };
  // Of the variants for one class, a host has installed one.
  const equal = new Set(
    compared.flatMap(({ slotClass, sha256 }) =>
      recorded.get(slotClass) === sha256 ? slotClass : [],
    ),
  );
  const other = compared.find(({ slotClass }) => !equal.has(slotClass));
  if (other !== undefined) {
    const [own, given] = [recorded.get(other.slotClass), other.sha256].map((sum) =>
      sum?.slice(0, DIGITS),
    );
    return {
      result: "fails",
      text: `has another build of ${version}: its ${other.slotClass} is sha256:${own}, and that of ${name} is sha256:${given}; give the bundle a new version`,
    };
  }
  const text = `has the ${[...equal].join(", ")} of ${name}, with equal checksums`;
  const rest = new Set(parts.flatMap(({ slotClass }) => (equal.has(slotClass) ? [] : slotClass)));
  return rest.size === 0
    ? { result: "ok", text }
    : { result: "remark", text: `${text}; not compared: ${[...rest].join(", ")}` };
}
