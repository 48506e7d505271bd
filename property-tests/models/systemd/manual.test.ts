import { afterEach, expect, test, vi } from "vitest";
import { type SystemdStimulus, systemd } from "../../../core/models/systemd/index.js";
import { MANUAL_TOPICS, tryManual } from "./manual.js";

afterEach(() => {
  vi.restoreAllMocks();
});

/** Whether one of the first seeds reports such a difference. */
function notices(seeds: number, difference: RegExp): boolean {
  for (let seed = 0; seed < seeds; seed++) if (difference.test(tryManual(seed) ?? "")) return true;
  return false;
}

function alter(change: (stimulus: SystemdStimulus) => SystemdStimulus | null): void {
  const { step } = systemd;
  vi.spyOn(systemd, "step").mockImplementation((state, stimulus, now, out) => {
    const changed = change(stimulus);
    if (changed !== null) step(state, changed, now, out);
  });
}

test.each<[SystemdStimulus["kind"], RegExp]>([
  ["socket-drained", /without traffic/],
  ["file-changed", /nothing instead of app.*Path/],
  ["timer", /gets \[\] after a timeout.*Where=/],
])("the comparison notices a systemd that ignores %s", (kind, difference) => {
  alter((stimulus) => (stimulus.kind === kind ? null : stimulus));
  expect(notices(5 * MANUAL_TOPICS, difference)).toBe(true);
});

test.each<[string, string, RegExp]>([
  ["=-/bin", "=/bin", /=-\/bin/],
  ["=|", "=", /after a start.*=\|/],
  ["Persistent=", "#", /nothing instead of app.*Persistent=true/],
  ["Also=", "#", /other.service is in dead after .*boot/],
])("the comparison notices a systemd that reads %s as %s", (setting, misread, difference) => {
  alter((stimulus) => {
    if (stimulus.kind !== "boot") return stimulus;
    const vendorUnits = stimulus.vendorUnits.map(({ name, text }) => ({
      name,
      text: text.replaceAll(setting, misread),
    }));
    return { ...stimulus, vendorUnits };
  });
  expect(notices(12 * MANUAL_TOPICS, difference)).toBe(true);
});
