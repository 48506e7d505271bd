/**
 * Any other update system, by the commands of a policy. Its slots are named by their versions: the one that runs, the one that
 * the note has kept, and the one that the next boot starts.
 */

import { lastUpdateIn, type Note } from "../../../core/operate/rollout/index.js";
import type { HostStatus, SlotStatus } from "../../../core/operate/status/index.js";
import { shellWord } from "../../clients/ssh/index.js";
import { type Backend, givenUp } from "./backends.js";
import { exitingOnTerm } from "./limited.js";
import { STORE } from "./store.js";

export interface Commands {
  readonly install: string;
  readonly back: string;
  readonly confirm?: string | undefined;
  readonly version?: string | undefined;
}

/**
 * The file `next` has a boot ID, and the version that the boot after that one starts. Sets `$next`, to "" if the file is from
 * another boot.
 */
const READ_NEXT = `boot=$(cat "$R/proc/sys/kernel/random/boot_id")
next=$(sed -n "s/^$boot //p" "$d/next" 2>/dev/null || true)`;

const WRITE_NEXT = `${STORE}
arm() { store next "$boot $1" 2>/dev/null || { echo "cannot write $d/next" >&2; false; }; }`;

const run = (command: string, version: string, from: string): string =>
  `ORRERY_VERSION=${shellWord(version)} ORRERY_FROM=${shellWord(from)} ORRERY_IMAGE=$image sh -ec ${shellWord(exitingOnTerm(command))}`;

export function commandsBackend({
  install,
  back,
  confirm = "true",
  version: whichSlot,
}: Commands): Backend {
  return {
    whichSlot,
    images: () => [null, "file", "reference"],
    install: (version, _slot, status) => `${READ_NEXT}; ${WRITE_NEXT}
[ "$next" != ${shellWord(version)} ] || exit 0
${run(install, version, status.version)}
arm ${shellWord(version)}`,
    markGood: (slot, note) => run(confirm, slot, note?.from ?? slot),
    // `back` may toggle. So the file is written first: if the script dies, `back` has run once or not at all.
    goBack(slot, status) {
      const [given = status.version] = givenUp(slot, status);
      return `${READ_NEXT}; ${WRITE_NEXT}
[ -n "$next" ] || next=${shellWord(status.version)}
if [ "$next" != ${shellWord(slot)} ]; then
  arm ${shellWord(slot)}
  ${run(back, given, slot)} || { code=$?; arm "$next"; exit $code; }
fi
${slot === status.version ? run(confirm, slot, slot) : ""}`;
    },
  };
}

/** Prints what `withCommands` needs, in lines that begin with `mark`. It writes nothing. */
export function commandsScript({ version }: Commands, mark: string): string {
  const next = `${READ_NEXT}; printf '${mark} next %s\\n' "$next"`;
  if (version === undefined) return next;
  return `${next}
if out=$(sh -ec ${shellWord(version)} </dev/null 2>/dev/null); then key=version; else out="exit code $?" key=no-version; fi
printf '${mark} %s %s\\n' $key "$(printf '%s\\n' "$out" | head -n 1)"`;
}

/** @param line - gives a line of `commandsScript` by its key */
export function withCommands(
  status: HostStatus,
  note: Note | null,
  line: (key: string) => string | undefined,
): HostStatus {
  const failure = line("no-version");
  const version = failure === undefined ? (line("version")?.trim() ?? status.version) : "";
  // What the host's own update system leaves open doesn't matter.
  const { slots: _slots, updates: _updates, ...others } = status.unread ?? {};
  const reason = failure === undefined ? "it is empty" : `its command ended with ${failure}`;
  const unread = version === "" ? { ...others, version: reason } : others;
  const next = line("next") || version;
  const kept = lastUpdateIn(note)?.from;
  const names = version === "" ? [] : [...new Set([version, next, kept || version])];
  const slots = names.map((name): SlotStatus => {
    const state = name === version || name === kept ? "good" : "trying";
    return { name, version: name, isBooted: name === version, isNext: name === next, state };
  });
  const needsReboot = status.needsReboot || next !== version;
  const { rebootDoubt: _, ...known } = status;
  return { ...known, system: "commands", version, slots, needsReboot, installError: "", unread };
}
