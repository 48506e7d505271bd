/** Signals that systemd sends, by default or by a unit's settings. */
export type KillSignal =
  "SIGTERM" | "SIGKILL" | "SIGHUP" | "SIGINT" | "SIGQUIT" | "SIGUSR1" | "SIGUSR2" | "SIGABRT";
