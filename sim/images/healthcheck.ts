import type { ImageSettings } from "./manifest.js";

type Setting = "interval_ms" | "timeout_ms" | "start_period_ms" | "start_interval_ms" | "retries";

/** What a container changes of its image's check. As in Docker's API, 0 and an empty test change nothing. */
type Changes = { readonly [Key in Setting]?: number | undefined } & {
  readonly test?: readonly string[] | undefined;
};

export interface Healthcheck {
  readonly argv: readonly string[];
  readonly intervalMs: number;
  readonly timeoutMs: number;
  readonly startPeriodMs: number;
  readonly startIntervalMs: number;
  readonly retries: number;
}

/** Null if the container has none. The defaults are those of HEALTHCHECK in the Dockerfile reference. */
export function healthcheckOf(
  own: Changes | undefined,
  { Healthcheck: image }: ImageSettings,
): Healthcheck | null {
  const [kind, ...words] = own?.test?.length ? own.test : (image?.Test ?? []);
  if (kind !== "CMD" && kind !== "CMD-SHELL") return null;
  const ms = (ns: number | null | undefined): number => Math.max(0, Math.ceil((ns ?? 0) / 1e6));
  return {
    argv: kind === "CMD" ? words : ["/bin/sh", "-c", ...words],
    intervalMs: own?.interval_ms || ms(image?.Interval) || 30_000,
    timeoutMs: own?.timeout_ms || ms(image?.Timeout) || 30_000,
    startPeriodMs: own?.start_period_ms || ms(image?.StartPeriod),
    startIntervalMs: own?.start_interval_ms || ms(image?.StartInterval) || 5_000,
    retries: own?.retries || image?.Retries || 3,
  };
}
