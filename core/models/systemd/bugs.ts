/** Deliberate bugs of systemd, with descriptions. */
export const SYSTEMD_BUGS = {
  "systemd-active-without-process": "a service stays active after its main process has ended",
  "systemd-conflict-one-way": "only the unit that has the Conflicts= stops the other one",
  "systemd-control-process-survives":
    "a stop signals the main process, but not a hanging ExecStop=",
  "systemd-failed-dependency-ignored": "a unit starts although a unit that it requires has failed",
  "systemd-last-condition-counts": "of several alternative conditions, only the last one counts",
  "systemd-lost-wakeup": "the end of a job doesn't wake the jobs of units that it is ordered after",
  "systemd-minus-ignored": "a command with a minus fails its service like any other command",
  "systemd-oneshot-first-command": "a oneshot runs only its first ExecStart=",
  "systemd-path-looks-once": "a path unit doesn't check its paths again after its unit has ended",
  "systemd-persistent-timer-repeats":
    "a persistent timer forgets when it last fired, so a boot makes up for what was not missed",
  "systemd-ready-too-early": "a service with Type=notify counts as started before it is ready",
  "systemd-restart-by-hand-waits":
    "a service that is restarted by hand first waits for RestartSec=",
  "systemd-restart-not-propagated": "a restart doesn't restart the units that belong to the unit",
  "systemd-restart-sec-ignored":
    "a service restarts after the default delay instead of RestartSec=",
  "systemd-runtime-enable-persists": "a unit that is enabled until the next boot stays enabled",
  "systemd-sigterm-is-failure": "a daemon that ends with SIGTERM counts as failed",
  "systemd-start-limit-forever": "the interval of the start limit never ends",
  "systemd-start-limit-off-by-one": "a service may start once more than StartLimitBurst= says",
  "systemd-stop-never-times-out": "a service that ignores SIGTERM is never killed",
  "systemd-stop-post-skipped": "ExecStopPost= doesn't run after a failure",
  "systemd-stop-unordered": "units stop all at once instead of in the reverse order of their start",
  "systemd-target-too-early": "a target is reached before the units that it wants have started",
  "systemd-timer-counts-from-end":
    "OnUnitActiveSec= counts from the end of the unit, not its start",
} as const;

export type SystemdBug = keyof typeof SYSTEMD_BUGS;
