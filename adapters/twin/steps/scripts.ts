import { basename } from "node:path";
import type { Change, Claim, HostEffect, Note } from "../../../core/operate/rollout/index.js";
import { bootedSlot, type HostStatus } from "../../../core/operate/status/index.js";
import { shellWord } from "../../clients/ssh/index.js";
import { IS_INHIBITED, moveLeaderScript } from "../status/index.js";
import type { Backend } from "./backends.js";
import { guardScript } from "./guard.js";
import { hookVariables } from "./hooks.js";
import type { Image, ImageFile } from "./image.js";
import { limitedScript } from "./limited.js";
import { PATCH_LOG_WORD } from "./patch-output.js";
import { RESERVE, STORE } from "./store.js";
import { syncScript } from "./sync.js";
import { EXTENSIONS, REMOVE_OLD_UPLOADS, UPLOAD } from "./uploads.js";

/** Begins the line with the result of a script, or with a file of the state folder. */
export const MARK = "@rollout";

/** A file that exists and cannot be read counts as damaged, and not as missing. */
function show(name: string, file: string): string {
  const isMissing = `[ ! -e "$d/${file}" ]`;
  const read = `${isMissing} || cat "$d/${file}" 2>/dev/null || ${isMissing} || echo unreadable`;
  return `printf '\\n${MARK} ${name} %s\\n' "$(${read})"`;
}

/** Reads the note before and after the status, to show whether the two belong together. It writes nothing. */
export function lookScript(status: string): string {
  return `printf '${MARK} folder %s\\n' "$d"; ${show("first", "note")}
(${status}
)
${show("note", "note")}; ${show("claim", "claim")}`;
}

/**
 * Lock 8 is held during a change, so that nobody takes over in its middle. Lock 9 guards the claim. A script goes on when
 * its driver is killed, and prints only at its end.
 */
const WRITING = `trap '' HUP PIPE; umask 077
end() { printf '%s\\n${MARK} result %s\\n' "$2" "$1"; exit 0; }
[ -n "$d" ] || end failed "it has no folder that all slots share"
command -v flock >/dev/null || end failed "it has no program flock"
${REMOVE_OLD_UPLOADS}
out=$(mkdir -p "$d" "$R/run/orrery" 2>&1) || end failed "$out"
exec 8>"$R/run/orrery/change.lock" 9>"$R/run/orrery/claim.lock"
has() { [ "$(cat "$d/$1" 2>/dev/null)" = "$2" ]; }
holds() { case $(cat "$d/claim" 2>/dev/null) in "$1"*) ;; *) false;; esac; }
${STORE}
put() { out=$(store "$1" "$2" 2>&1) || end failed "cannot write $d/$1: $out"; }
`;

const claimText = ({ driver, beat, expires, rolloutAt }: Claim) =>
  shellWord(JSON.stringify({ driver, beat, expires, rolloutAt }));
const holds = (driver: string) => `holds ${shellWord(`{"driver":${JSON.stringify(driver)},`)}`;
const noteText = (note: Note | null) => shellWord(note === null ? "" : JSON.stringify(note));

export function claimScript(claim: Claim, replaces: Claim | null): string {
  return `${WRITING}flock -n 8 || end stale; flock 9
has claim ${replaces === null ? "''" : claimText(replaces)} || end stale
${RESERVE}
put claim ${claimText(claim)}; end ok`;
}

/** Renews a claim, or removes it if `claim` is null. */
export function renewScript(driver: string, claim: Claim | null): string {
  // Extensions are left over if their installation never began.
  const tidy = `if [ -O ${EXTENSIONS} ] && flock -n 8; then rm -rf ${EXTENSIONS}; fi`;
  return `${WRITING}flock 9; ${holds(driver)} || end fenced
${claim === null ? tidy : ""}
put claim ${claim === null ? "''" : claimText(claim)}; end ok`;
}

/**
 * Copies standard input to `$image`. It holds no lock, because it hangs if the driver vanishes. A part of an image is
 * no failure of the release.
 */
function upload({ bytes, sha256 }: ImageFile, name: string): string {
  const kilobytes = Math.ceil(bytes / 1024);
  return `t=$R/run/orrery
[ "$(df -Pk "$t" | awk 'END { print $4 }')" -gt ${2 * kilobytes} ] || t=$R/var/tmp
t=$(mktemp -d "$t"/${UPLOAD}XXXXXX 2>&1) || end failed "$t"
trap 'rm -rf "$t"' EXIT; image=$t/${shellWord(name)}
out=$(cat 2>&1 >"$image") || end failed "cannot store the image: $out"
[ $(wc -c <"$image") = ${bytes} ] || end stale
case $(sha256sum "$image" 2>/dev/null) in ${sha256}*|'') ;; *) end failed "the image has changed since the rollout began";; esac
`;
}

/** Copies the payload of one of Flatcar's extensions from standard input. Its name matters to flatcar-update. */
export function extensionScript(driver: string, file: ImageFile): string {
  return `${WRITING}${holds(driver)} || end fenced
${upload(file, basename(file.path))}
out=$(exec 2>&1; mkdir -p ${EXTENSIONS} && [ -O ${EXTENSIONS} ] && [ ! -L ${EXTENSIONS} ] && mv "$image" ${EXTENSIONS}) ||
  end failed "cannot store an extension in a folder of root's: $out"
end ok`;
}

/** A look at a host, from which a step is derived. */
export interface Seen {
  readonly status: HostStatus;
  /** The text of its note. */
  readonly note: string;
  /** Undefined if it has no slots. */
  readonly backend: Backend | undefined;
}

/**
 * Nobody could answer a question of debconf, or one of dpkg about a changed configuration file. And `apt-get update` only warns of a
 * mirror that it cannot reach, so the host would be done without its patches. apt reads this file first, so the host's own settings win.
 * `apt-get update` has no option to wait for its lock, which the daily update holds, also right after a boot.
 */
const UNATTENDED = `export DEBIAN_FRONTEND=noninteractive
[ -n "\${APT_CONFIG-}" ] || { echo 'APT::Update::Error-Mode "any"; DPkg::Lock::Timeout "600"; DPkg::Options { "--force-confold"; };' >"$d/apt.conf" && export APT_CONFIG="$d/apt.conf"; } || true
waits=0; while [ $((waits += 1)) -le 120 ] && [ "$(systemctl is-active apt-daily.service 2>/dev/null)" = activating ]; do sleep 5; done`;

function commandOf(
  { step, after }: Change,
  { status, backend }: Seen,
  image: Image | null,
): string {
  if (step.kind === "note") return "true";
  if (step.kind === "reboot") {
    // A way back has already waited for inhibitor locks. From systemd 257 on, they bind root too.
    const insist = after?.failure == null ? "" : ` || { ${IS_INHIBITED} && systemctl reboot -i; }`;
    // Once bootc has prepared a soft reboot, systemctl would choose that, which keeps the boot ID and skips the boot loader.
    // With a loaded kernel it would choose a kexec, which skips the boot loader too.
    const handOver = step.successor === undefined ? "" : `${moveLeaderScript(step.successor)}\n`;
    return `${handOver}export SYSTEMCTL_SKIP_AUTO_SOFT_REBOOT=1 SYSTEMCTL_SKIP_AUTO_KEXEC=1; systemctl reboot${insist} || [ "$(systemctl is-system-running)" = stopping ]`;
  }
  if (step.kind === "install" && step.command !== undefined)
    return `${UNATTENDED}\n${step.command}`;
  if (backend === undefined) return `echo it has no slots any more >&2; false`;
  if (step.kind === "install") return backend.install(step.version, step.slot, status, image);
  if (step.kind === "mark-good") return backend.markGood(step.slot, after);
  // A command that toggles would boot whatever has taken the place of the slot.
  const isKept = status.slots.some(({ name }) => name === step.slot);
  return isKept ? backend.goBack(step.slot, status) : "echo the kept slot is gone >&2; false";
}

/** Precedes the note, which must never be ahead of what the boot loader reads. */
function syncAfter({ step }: Change, { status }: Seen, timeoutMs: number): string {
  if (step.kind === "note" || step.kind === "reboot") return "";
  // A release that breaks sync must not block the way back. The step is repeated on the old slot.
  const mayFail = step.kind === "go-back" && step.slot !== bootedSlot(status)?.name;
  return `if [ $code = 0 ]; then ${syncScript(timeoutMs)}${mayFail ? "; code=0" : ""}; fi`;
}

/** @param timeoutMs - after this time the host ends the step's commands, which would otherwise keep the lock for ever. A patch has no limit */
export function changeScript(
  change: Change,
  seen: Seen,
  image: Image | null,
  timeoutMs: number,
): string {
  const { driver, bootId, step } = change;
  const [before, after] = [noteText(change.before), noteText(change.after)];
  const fence = `${holds(driver)} || end fenced`;
  // RAUC 1.8 insists on the suffix. Other programs may read the version from the name.
  const nameOf = (path: string) => (seen.status.system === "rauc" ? "image.raucb" : basename(path));
  const source =
    image?.kind === "file"
      ? `${fence}\n${upload(image, nameOf(image.path))}`
      : `image=${shellWord(image?.reference ?? "")}`;
  // A lock that was taken since the look is no failure of the release. The next look shows it.
  const yieldToLock =
    step.kind === "reboot" && change.after?.failure == null
      ? `if ${IS_INHIBITED}; then put note ${shellWord(seen.note)}; end stale; fi`
      : "";
  const isPatch = step.kind === "install" && step.command !== undefined;
  const command = commandOf(change, seen, image);
  // A shutdown may end the command, which has not failed then.
  return `${WRITING}${step.kind === "install" ? source : ""}
flock -n 8 || end stale; flock 9; ${fence}; flock -u 9
[ "$(cat "$R/proc/sys/kernel/random/boot_id")" = ${shellWord(bootId)} ] && has note ${shellWord(seen.note)} || end stale
${yieldToLock}
${guardScript(change, seen, (step, status) => commandOf({ ...change, step }, { ...seen, status }, image))}
has note ${before} || put note ${before}
${isPatch ? `true 2>/dev/null >${PATCH_LOG_WORD}` : ""}
umask 022; export R d image
${isPatch ? limitedScript(command, null, PATCH_LOG_WORD) : limitedScript(command, timeoutMs)}
${syncAfter(change, seen, timeoutMs)}
umask 077
[ $code = 0 ] || {
  [ "$(systemctl is-system-running 2>/dev/null)" = stopping ] && end unknown
  ${yieldToLock}
  end failed "$(printf %s "$out" | tail -n ${isPatch ? 1_000 : 5})"
}
has note ${after} || put note ${after}; end ok`;
}

/** Runs a hook of the policy, as a change is run. */
export function hookScript(effect: HostEffect & { kind: "hook" }, timeoutMs: number): string {
  const variables = Object.entries(hookVariables(effect)).map(
    ([name, value]) => `${name}=${shellWord(value)}`,
  );
  return `${WRITING}flock -n 8 || end stale; flock 9; ${holds(effect.driver)} || end fenced; flock -u 9
umask 022; export ${variables.join(" ")}
${limitedScript(effect.hook.command, timeoutMs)}
[ $code = 0 ] || end failed "exit code $code
$(printf %s "$out" | tail -n 5)"
end ok`;
}
