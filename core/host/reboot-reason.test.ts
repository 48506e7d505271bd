import { expect, test } from "vitest";
import { REBOOT_REASONS, rebootCauseOf } from "./reboot-reason.js";

test("each reason for a reboot is read back, with the unit that asked", () => {
  const parts = { verb: "kexec", on: "Failure", action: "reboot-force", unit: "web@1.service" };
  for (const [by, { write }] of Object.entries(REBOOT_REASONS)) {
    const unit = by === "systemctl" || by === "action" ? parts.unit : undefined;
    expect(rebootCauseOf(write(parts))).toEqual({ by, unit });
  }
});

test("other reasons are those of an updater, or unknown", () => {
  const reasons = ["update", "update to 2.0.0", "updated config", ""];
  expect(reasons.map((reason) => rebootCauseOf(reason).by)).toEqual([
    "updater",
    "updater",
    "other",
    "other",
  ]);
});
