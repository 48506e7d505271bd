/** Deliberate bugs of update_engine, locksmithd and the update service, with descriptions. */
export const UPDATE_BUGS = {
  // The boot loader.
  "update-try-not-spent": "the boot loader does not count down the tries of a new slot",
  "update-boots-failed-slot":
    "the boot loader ignores tries, so it boots a new slot again after it has failed",
  // update_engine.
  "update-good-too-early": "a slot is marked good when update_engine starts, not 45 s later",
  "update-good-once": "only the slot of the first boot is ever marked good",
  "update-slot-not-preferred": "a newly written slot keeps the lower priority",
  "update-slot-chosen-early":
    "a new slot is selected for the next boot when it is downloaded, before it is written",
  "update-check-lost": "after a failed check no other one is scheduled",
  "update-download-not-resumed": "an interrupted download is never resumed",
  "update-installs-again":
    "a host that waits for its reboot installs the update again, over the slot that is to boot",
  "update-origin-forgotten":
    "after an update the host does not report the version that it updated from",
  // The update service.
  "update-one-too-many": "the update service grants one update more per period than it may",
  "update-place-freed-early":
    "an update counts as finished once it is downloaded, so others begin before the reboot",
  "update-all-canaries": "safe mode does not wait for the result of the first host",
  "update-safe-mode-goes-on": "safe mode does not stop a rollout whose updates time out",
  "update-hold-forever": "a host that had to wait for its turn is never offered an update again",
  "update-stuck-in-progress":
    "a host whose update was interrupted counts as updating, and is refused from then on",
  "update-grant-outlives-policy":
    "a host that was granted an update gets it although updates are disabled by now",
  "update-office-hours-late": "office hours end at 18:00, not at 17:00",
  "update-office-on-saturday": "Saturday counts as a working day",
  "update-version-as-text": "the service compares versions as text, so 999 is newer than 1010",
  "update-offers-running-version": "the service offers a host the version that it runs",
  "update-waves-ignored": "the service offers a release to hosts whose wave has not begun",
  "update-halt-ignored": "the service goes on with a release that a halt rule has stopped",
  "update-skipped-release": "the service offers a release that its channel must not offer",
  "update-office-in-utc": "office hours are in UTC, whatever the group's time zone is",
  // locksmithd.
  "update-lock-not-compared":
    "locksmithd writes the reboot lock even if it has changed since it was read",
  "update-lock-full-ignored": "locksmithd reboots although all permits are taken",
  "update-lock-kept": "locksmithd tries only once to release the lock after a reboot",
  "update-lock-of-another": "locksmithd releases the permit of the first holder, not its own",
  "update-lock-wait-grows": "the wait between two attempts to lock doubles without a limit",
  "update-window-any-day": "locksmithd ignores the day of a weekly reboot window",
  "update-reboot-forgotten":
    "locksmithd forgets a reboot that is requested while it releases the lock",
} as const;

export type UpdateBug = keyof typeof UPDATE_BUGS;
