/** How a new job treats queued jobs and dependencies (systemctl(1), --job-mode=). */
export type JobMode =
  | "replace"
  | "replace-irreversibly"
  | "fail"
  | "isolate"
  | "flush"
  | "ignore-dependencies"
  | "ignore-requirements"
  | "triggering";
