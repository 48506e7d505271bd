import type { SlotStatus } from "../../../core/status/index.js";
import { type System, withoutSlots } from "./system.js";

const BUSY = /_(?:UPDATE_AVAILABLE|DOWNLOADING|VERIFYING|FINALIZING)$/;
const PARTITION = /(\d+)\s+Label: "(USR-[AB])"[^"]*?priority=(\d+) tries=(\d+) successful=(\d+)/g;

/** Flatcar and Container Linux. Of update.conf only chosen keys are read, because it may hold a password. */
export const flatcar: System = {
  name: "flatcar",
  test: "have update_engine_client",
  script: `systemctl -q is-active update-engine.service && part update-engine update_engine_client -status
for f in usr/share/coreos usr/share/flatcar etc/coreos etc/flatcar; do cat "$R/$f/update.conf"; echo; done 2>/dev/null |
  part update-conf sed -n -e 's/^SERVER=.*disabled.*/SERVER=disabled/p' -e '/^REBOOT_STRATEGY=/p' -e '/^[A-Z_]*REBOOT_WINDOW_[A-Z]*=/p'
part rootdev rootdev -s /usr
part cgpt cgpt show "$(rootdev -s -d /usr 2>/dev/null)"`,
  read(look, release) {
    const engine = look.settings("update-engine");
    const operation = engine.get("CURRENT_OP") ?? "";
    const isInstalling = BUSY.test(operation);
    const isUpdated = operation.endsWith("_UPDATED_NEED_REBOOT");
    const booted = /\d+$/.exec(look.text("rootdev"))?.[0];
    const partitions = [...look.text("cgpt").matchAll(PARTITION)].map(
      ([, number, name = "", priority, tries, successful]) => ({
        name,
        isBooted: number === booted,
        priority: Number(priority),
        hasTries: tries !== "0",
        isGood: successful !== "0",
      }),
    );
    if (!partitions.some(({ isBooted }) => isBooted)) {
      const unread = withoutSlots(look, booted === undefined ? "rootdev" : "cgpt");
      return { ...unread, isInstalling, needsReboot: unread.needsReboot || isUpdated };
    }
    const [next] = partitions
      .filter(({ priority, hasTries, isGood }) => priority > 0 && (hasTries || isGood))
      .sort((a, b) => b.priority - a.priority);
    const slots = partitions.map((partition): SlotStatus => {
      const { name, isBooted, hasTries, isGood } = partition;
      const staged = isUpdated ? (engine.get("NEW_VERSION") ?? null) : null;
      const state = isGood ? "good" : hasTries || isBooted ? "trying" : "bad";
      const version = isBooted ? release : staged;
      return { name, version, isBooted, isNext: partition === next, state };
    });
    // Until a boot is marked good the other slot is next, but nothing waits for a reboot.
    const isQueued = next?.isBooted === false && partitions.some((p) => p.isBooted && p.isGood);
    const needsReboot = isUpdated || isQueued || look.has("reboot-required");
    return { slots, isInstalling, needsReboot };
  },
};
