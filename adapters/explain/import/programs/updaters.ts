import type { Message, Program, Said } from "../program.js";
import { quoted, quoting, row } from "./said.js";

/** The step of an update that an error names by its words. The first that matches decides. */
const STEPS: readonly (readonly [step: string, words: RegExp])[] = [
  ["boot-space", /(?:Installing kernel|\/boot\b|bootfs).*(?:No space left|not enough space)/is],
  ["space", /No space left on device|min-free-space-\w+ .*would be exceeded/i],
  [
    "signature",
    /signature verification failed|Can't check signature|BAD signature|no signatures found|none are in trusted keyring|Verify error|public key not found|Key expired|signature was required/i,
  ],
  [
    "download",
    /While (?:pulling|fetching)|resolve host|Timeout was reached|Could(?:n't| not) connect|Server returned (?:HTTP|status)|Failed to (?:download|stream)|Connection (?:reset|refused)|pinging container registry|reading blob/i,
  ],
];

/** A failed update. `step` stands if the error names none; "" if the message does not tell either. */
function failed(match: RegExp, step: string): Message {
  const says = ({ error = "" }: Readonly<Record<string, string>>): Said => {
    const message = quoted(error).replace(/^(?:rpm-ostree \S+ failed: ?)?(?:error: )?/, "");
    const named = STEPS.find(([, words]) => words.test(error.slice(0, 2_000)))?.[0];
    return { kind: "update.failed", data: { step: named ?? step, message } };
  };
  return { match, says };
}

const status = (match: Message["match"], name: string): Message =>
  row(match, "update.status", { status: name });

/** The steps of update_engine's `ActionExitCode`s, from `action_processor.h`. */
const CODES: Readonly<Record<string, readonly number[]>> = {
  check: [2, 3, 30, 31, 32, 33, 34, 37],
  download: [9, 10, 11, 13],
  signature: [12, 17, 18, 22, 24, 25, 26],
  write: [4, 7, 8, 14, 15, 16, 28],
  finalize: [5, 6],
  rollback: [44],
};

/** Codes with which update_engine only puts an update off. */
const DEFERRED = [0, 35, 36, 40];

function failedWith({ number = "", name = "" }: Readonly<Record<string, string>>): Said {
  const code = Number(number);
  if (DEFERRED.includes(code)) return { kind: "update.checked", data: { result: "deferred" } };
  const step = code >= 2000 ? "check" : Object.keys(CODES).find((s) => CODES[s]?.includes(code));
  if (step === "check") return { kind: "update.checked", data: { result: "invalid", error: name } };
  return { kind: "update.failed", data: { code, step: step ?? "", error: name } };
}

/** The updater of Container Linux and Flatcar. */
export const UPDATE_ENGINE: Program = {
  name: "update_engine",
  tags: /^update[_-]engine$/,
  messages: [
    row(/^No update\.$/, "update.checked", { result: "noupdate" }),
    row(/Omaha Response manifest version = (?<version>\S+)/, "update.status", {
      status: "UPDATE_AVAILABLE",
    }),
    status(/Download status: active|^starting transfer of range/, "DOWNLOADING"),
    // It asks whether an earlier download can be resumed only when it has an offer.
    status("kPrefsUpdateStateNextOperation", "DOWNLOADING"),
    row("DownloadAction action failed", "update.failed", { step: "download" }),
    status(/Setup USR-[AB] .*for next boot/, "FINALIZING"),
    status("Update successfully applied, waiting to reboot", "UPDATED_NEED_REBOOT"),
    row(/<app appid="\{?e96281a6[^>]*? version="(?<version>\d[^"]*)" track/, "host.release"),
    // The same transfer serves checks and downloads, so the pass `joinUpdateErrors` gives this to what fails next.
    row(/Unable to get http response code: (?<message>.+)/, "update.transfer-failed"),
    row(/^(?<message>HTTP response code: [45]\d\d)/, "update.transfer-failed"),
    row("Omaha request network transfer failed", "update.checked", { result: "no-answer" }),
    quoting(
      /Omaha response not valid XML|Unable to find (?:update ?check|.*UpdateCheck)|Unknown Omaha response status|Omaha Response (?:does not have|has invalid)/i,
      "update.checked",
      { result: "invalid" },
    ),
    row(/Omaha request response: .*status="(?<message>error-[\w-]+)"/s, "update.transfer-failed"),
    {
      match: /Updating payload state for error code: (?<number>\d+) \((?<name>\w+)/,
      says: failedWith,
    },
    failed(/(?<error>Public key verification failed)/, "signature"),
    failed(/(?<error>Postinst command failed with code: \d+)/, "finalize"),
    failed(/(?<error>Rollback detected, still running \S+ after update)/, "rollback"),
    // Both follow an earlier error, and count only if the log lacks it.
    row(/^Update failed\.|Omaha reports an error/, "update.failed", { step: "" }),
    { match: /Update Engine starting|Omaha request|^Request: / },
    {
      match:
        /^(?:ActionProcessor::|Download status|Processing Done|Next update check|Transfer|Setting up |Starting\/Resuming|HTTP response code|\s*<\/?(?:request|response|app|os|ping|event|updatecheck|daystart)\b)/,
    },
  ],
};

/** The update agent of Fedora CoreOS. */
export const ZINCATI: Program = {
  name: "zincati",
  tags: /^zincati$/,
  messages: [
    row("reached steady state", "zincati.state", { state: "ReportedSteady" }),
    status(/target release '(?<version>[^']+)' selected/, "UPDATE_AVAILABLE"),
    status(/update staged: (?<version>\S+)/, "UPDATED_NEED_REBOOT"),
    status(/staged deployment '(?<version>[^']+)' available/, "UPDATED_NEED_REBOOT"),
    {
      match: /update (?:finalized|applied, waiting for reboot): (?<version>\S+)/,
      says: ({ version }) => ({ kind: "host.rebooting", data: { reason: `update to ${version}` } }),
    },
    row(/interactive sessions detected/, "zincati.waiting", { rule: "sessions" }),
    row(/lock[- ]manager pre-reboot (?:failure|rejection)[:,] (?<reason>.+)/s, "lock.waiting"),
    {
      match: /lock[- ]manager steady-state (?:failure|rejection)[:,] (?<error>.+)/s,
      says: ({ error = "" }) => ({
        kind: "lock.waiting",
        data: { reason: `release: ${quoted(error)}` },
      }),
    },
    row(/failed to check (?:Cincinnati )?for updates: (?<message>.*)/s, "update.checked", {
      result: "http-error",
    }),
    failed(/failed to stage deployment:(?<error>.*)/s, ""),
    failed(/failed to finalize deployment:(?<error>.*)/s, "finalize"),
    row(/target release '(?<version>[^']+)' abandoned/, "zincati.abandoned"),
    row(/detected as dead-end, reason: (?<deadEnd>.+)/, "zincati.waiting", { rule: "no-update" }),
    {
      match:
        /starting update agent|agent running on node|Cincinnati service: |update strategy: |initialization complete|registering as the update driver|not a dead-end/,
    },
  ],
};

/** The further lines of Zincati's errors are entries of their own, and these are rpm-ostree's words. */
export const OSTREE: Program = {
  name: "rpm-ostree",
  tags: /^(?:rpm-ostreed?|ostree|bootc|zincati)$/,
  messages: [
    failed(/failed to finalize previous deployment(?<error>.*)/s, "finalize"),
    failed(/error: (?<error>Installing kernel.*)/, "finalize"),
    failed(/Txn FinalizeDeployment on \S+ failed: (?<error>.*)/s, "finalize"),
    failed(
      /Txn (?:Deploy|Upgrade|Rebase|UpdateDeployment|AutomaticUpdateTrigger) on \S+ failed: (?<error>.*)/s,
      "",
    ),
    failed(/ostree-finalize-staged\.service failed on previous boot: (?<error>.*)/s, "finalize"),
    {
      // A pasted line has no tag, and kubectl's errors begin in the same way.
      match: /^\s*error: (?!unable to drain node )(?<error>.*)/s,
      says: (groups, entry, context) => {
        // ostree itself runs only at shutdown, to write the staged deployment.
        const isKnown = /^(?:rpm-ostreed?|ostree|bootc|zincati)$/.test(entry.program);
        if (!isKnown && !/ostree|gpg-verify/.test(entry.message)) return null;
        return (
          failed(/^/, entry.program === "ostree" ? "finalize" : "").says?.(
            groups,
            entry,
            context,
          ) ?? null
        );
      },
    },
    status(/Txn Deploy on \S+ successful/, "UPDATED_NEED_REBOOT"),
    row(/Txn FinalizeDeployment on \S+ successful/, "host.rebooting", { reason: "update" }),
    {
      match:
        /^(?:Initiated txn|Txn \w+ on|(?:Unl|L)ocked sysroot|client\(|In idle state|Finalizing staged|Copying \/etc|Bootloader updated)/,
    },
  ],
};

/** The updater of embedded systems. Its texts are those of `src/install.c` and `src/service.c`. */
export const RAUC: Program = {
  name: "rauc",
  tags: /^rauc/,
  messages: [
    status(/installing \S+: started|^Installation \w{8} started/, "DOWNLOADING"),
    status(
      /[Ii]nstalling `?\S+ succeeded|^Installation \w{8} succeeded|installing \S+ All slots updated/,
      "UPDATED_NEED_REBOOT",
    ),
    failed(/(?<error>Failed (?:marking|to mark) slot.*)/, "finalize"),
    failed(/(?:^LastError:|Installation error:|^Installation \w{8} failed:) (?<error>.*)/, ""),
    failed(/(?<error>signature verification failed.*)/, "signature"),
    row(/^installing `.*` failed: \d/, "update.failed", { step: "" }),
    row(/[Mm]arked slot(?:\(s\))? '?(?<slot>[\w.]+)'? as good/, "update.marked-good"),
    row(/Booted into (?<bootedSlot>\w+\.\d+)/, "host.release"),
    row(/activated slot (?<activated>\w+\.\d+)/, "host.release"),
    row(/^input bundle: (?:[^\s?]*\/)?(?<bundle>[^\s/?]+)/, "host.release"),
    row(/^installing \S+: (?:Checking|Updating) slot (?<slot>\w+\.\d+)/, "host.slot-written"),
    {
      match:
        /^installing \S+: |Booted into |Active slot bootname|^input bundle|Verif(?:ying|ied) .*signature|Reading bundle/,
    },
  ],
};
