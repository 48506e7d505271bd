import { armedSlot, type SlotStatus } from "../../../../core/operate/status/index.js";
import { quotableMessage } from "../look.js";
import { type System, withoutSlots } from "./system.js";

const BUSY = /_(?:UPDATE_AVAILABLE|DOWNLOADING|VERIFYING|FINALIZING)$/;
const PARTITION = /(\d+)\s+Label: "(USR-[AB])"[^"]*?priority=(\d+) tries=(\d+) successful=(\d+)/g;

/** The lines with which update_engine ends an attempt (update_attempter.cc). */
const ENDS = "Update failed\\.|Update successfully applied|No update\\.|Error event sent";

/** Why the last attempt failed; "" if it didn't. Only the journal tells, because the engine is idle again. */
function lastError(journal: string): string {
  // Each line begins with glog's level, time and place in the source.
  const lines = journal.split("\n").map((line) => line.replace(/^[IWEF[]\d[^\]]*\] */, ""));
  const isEnd = (line: string) => new RegExp(ENDS).test(line);
  const end = lines.findLastIndex((line) => isEnd(line) && !line.includes("Error event sent"));
  if (!lines[end]?.includes("Update failed")) return "";
  const start = lines.slice(0, end).findLastIndex(isEnd) + 1;
  return quotableMessage(lines[start] ?? "");
}

/** Flatcar and Container Linux. Of update.conf only chosen keys are read, because it may hold a password. */
export const flatcar: System = {
  name: "flatcar",
  test: "have update_engine_client",
  script: `systemctl -q is-active update-engine.service && part update-engine update_engine_client -status
for f in usr/share/coreos usr/share/flatcar etc/coreos etc/flatcar; do cat "$R/$f/update.conf"; echo; done 2>/dev/null |
  part update-conf sed -n -e 's/^SERVER=.*disabled.*/SERVER=disabled/p' -e t -e 's/^SERVER=.*/SERVER=other/p' -e '/^REBOOT_STRATEGY=/p' -e '/^[A-Z_]*REBOOT_WINDOW_[A-Z]*=/p'
journalctl -q -b -u update-engine.service -n 300 -o cat 2>/dev/null | part update-journal grep -E '${ENDS}|^E[0-9]|:ERROR:|[Ff]ailed'
part rootdev rootdev -s /usr
part cgpt cgpt show "$(rootdev -s -d /usr 2>/dev/null)"`,
  read(look, release) {
    const engine = look.settings("update-engine");
    const operation = engine.get("CURRENT_OP") ?? "";
    const isInstalling = BUSY.test(operation);
    const isUpdated = operation.endsWith("_UPDATED_NEED_REBOOT");
    // With SERVER=disabled each check fails, because the engine takes that word for a host.
    const isAsking = look.settings("update-conf").get("SERVER") !== "disabled";
    const isOver = isAsking && !isInstalling && !isUpdated;
    const installError = isOver ? lastError(look.text("update-journal")) : "";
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
      return {
        ...unread,
        isInstalling,
        installError,
        needsReboot: unread.needsReboot || isUpdated,
      };
    }
    const [next] = partitions
      .filter(({ priority, hasTries, isGood }) => priority > 0 && (hasTries || isGood))
      .sort((a, b) => b.priority - a.priority);
    const slots = partitions.map((partition): SlotStatus => {
      const { name, isBooted, hasTries, isGood, priority } = partition;
      const staged = isUpdated ? (engine.get("NEW_VERSION") ?? null) : null;
      const state = isGood ? "good" : hasTries || isBooted ? "trying" : "bad";
      const version = isBooted ? release : staged;
      // An empty partition has no priority.
      const hasFailed = state === "bad" && priority > 0;
      return {
        name,
        version,
        isBooted,
        isNext: partition === next,
        state,
        ...(hasFailed && { hasFailed }),
      };
    });
    const isQueued = armedSlot({ slots }) !== undefined;
    const needsReboot = isUpdated || isQueued || look.has("reboot-required");
    return { slots, isInstalling, installError, needsReboot };
  },
};
