import { SECOND } from "../../../../core/kernel/index.js";
import { type Fields, textOf, textsOf } from "../../../../core/view/index.js";
import type { Finding } from "../program.js";
import { amended, type HostPass } from "./by-host.js";

/** How long after the first line of a boot the kernel's version may come. */
const GREETING_MAX = 60 * SECOND;

/** What is known about the boot that is being read. */
interface Boot {
  /** Position of its `host.up` in the result. */
  readonly up: number;
  /** Position of the `host.down` of the boot before; -1 if the log begins with this boot. */
  readonly down: number;
  /** Position of its `host.rebooting` or `host.powering-off`; -1 if there is none. */
  leaving: number;
  /** Whether anything shows that its shutdown had begun. */
  isStopping: boolean;
  hasEnded: boolean;
  /** The release that waits for a reboot; null if there is none. */
  staged: string | null;
}

/**
 * Turns the first and last lines of boots and the signs of a shutdown into one `host.up` and one `host.down` for each boot. A boot
 * ended in order if it shows a shutdown. It ended uncleanly if the next one says so, or if the log has journald, or the kernel
 * and other programs, but no shutdown. A filtered journal shows neither, and the reason is then `unexplained-reboot`.
 */
export const followBoots: HostPass = (facts) => {
  const out: Finding[] = [];
  const amend = (position: number, fields: Fields) => {
    const fact = out[position];
    if (fact !== undefined) out[position] = amended(fact, fields);
  };
  const read = (position: number, field: string) => textOf(out[position]?.data ?? {}, field);
  let boot: Boot | null = null;
  let last: Finding | null = null;
  let boots = 0;

  const begin = (fact: Finding, data: Fields): Boot => {
    const before = boot;
    let down = -1;
    if (before !== null && !before.hasEnded && last !== null) {
      const isOff = out[before.leaving]?.kind === "host.powering-off";
      const isOrderly = before.leaving >= 0 || before.isStopping;
      const reason = isOff ? "power-off" : isOrderly ? "reboot" : "unexplained-reboot";
      down = out.push({ ...last, kind: "host.down", data: { reason } }) - 1;
    }
    const up = out.push({ ...fact, kind: "host.up", data: { ...data, boot: ++boots } }) - 1;
    // Only the updater's next request shows whether the host runs the staged release.
    if (before?.staged) amend(up, { staged: before.staged });
    return { up, down, leaving: -1, isStopping: false, hasEnded: false, staged: null };
  };
  const isYoung = (fact: Finding, { up }: Boot) => fact.at - (out[up]?.at ?? 0) < GREETING_MAX;
  const markUnclean = ({ down }: Boot) => {
    if (read(down, "reason") === "unexplained-reboot") amend(down, { reason: "crash" });
  };

  const [first] = facts;
  if (first === undefined) return out;
  boot = begin(first, { running: true });
  for (const fact of facts) {
    const { kind, data } = fact;
    switch (kind) {
      case "log.boot-begins":
        // Several files may show the same reboot.
        if (last?.kind === "log.boot-ends" || !isYoung(fact, boot)) boot = begin(fact, {});
        break;
      case "host.up": {
        const up = out[boot.up];
        const hasEnded = boot.hasEnded || boot.leaving >= 0 || last?.kind === "log.boot-ends";
        const isSame =
          up?.at === fact.at || (isYoung(fact, boot) && read(boot.up, "kernel") === "");
        if (hasEnded || !isSame) boot = begin(fact, { kernel: data.kernel });
        else if (up !== undefined) {
          const { running: _, ...known } = up.data;
          out[boot.up] = { ...up, entry: fact.entry, data: { ...known, kernel: data.kernel } };
        }
        if (data.afterPrograms === true) markUnclean(boot);
        break;
      }
      case "host.down":
        if (!boot.hasEnded) out.push(fact);
        boot.hasEnded = true;
        break;
      case "host.rebooting":
      case "host.powering-off": {
        const reason = textOf(data, "reason");
        const named = reason === "update" && boot.staged ? `update to ${boot.staged}` : reason;
        if (boot.leaving < 0) boot.leaving = out.push(amended(fact, { reason: named })) - 1;
        else if (named.length > read(boot.leaving, "reason").length)
          amend(boot.leaving, { reason: named });
        break;
      }
      case "host.stopping":
      case "journal.stopped":
      case "journal.started":
        // journald also stops when the initrd ends, and then starts again.
        boot.isStopping = kind !== "journal.started";
        if (kind === "journal.started" && isYoung(fact, boot)) markUnclean(boot);
        break;
      case "journal.opened":
        // A log with journald's start would have had its stop.
        if (isYoung(fact, boot)) markUnclean(boot);
        break;
      case "host.unclean-boot":
        markUnclean(boot);
        out.push(fact);
        break;
      case "host.release":
        amend(boot.up, data);
        break;
      case "host.slot-written": {
        const written = [...textsOf(out[boot.up]?.data ?? {}, "written"), textOf(data, "slot")];
        amend(boot.up, { written: [...new Set(written)], activated: "" });
        break;
      }
      case "host.started":
        boot.isStopping = false;
        amend(boot.up, { startedIn: fact.at - (out[boot.up]?.at ?? fact.at) });
        break;
      case "update.marked-good":
        // Not every RAUC says which slot has booted, but that is the one that gets marked.
        if (read(boot.up, "bootedSlot") === "" && !out[boot.up]?.data.written && data.slot)
          amend(boot.up, { bootedSlot: data.slot });
        out.push(fact);
        break;
      case "log.boot-ends":
        break;
      default:
        if (kind === "update.status" && textOf(data, "status") !== "IDLE")
          boot.staged = textOf(data, "version") || boot.staged;
        // At a shutdown, services also end because those that they need have gone.
        out.push(
          boot.isStopping && data.isSignalled ? amended(fact, { isSignalled: false }) : fact,
        );
    }
    if (kind !== "log.began") last = fact;
  }
  return out;
};
