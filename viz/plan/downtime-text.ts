import { MINUTE, SECOND } from "../../core/kernel/index.js";
import type { Downtime, RolloutForecast } from "../../core/operate/plan/index.js";

/** Compares the ways to reboot: a row for a fresh start, one for a checkpoint, and what the planned one risks. */
export function downtimeRows({ downtime = [] }: RolloutForecast): (readonly [string, string])[] {
  const planned = downtime.find(({ isPlanned }) => isPlanned);
  const rows = [...new Set(downtime.map(({ checkpointBytes }) => checkpointBytes))].map((bytes) => {
    const ways = downtime.filter(({ checkpointBytes }) => checkpointBytes === bytes).map(wayText);
    return `${bytes === null ? "fresh start" : `checkpoint of ${sizeText(bytes)}`}: ${ways.join(", ")}`;
  });
  if (planned?.method === "soft-reboot") rows.push("a soft reboot keeps the old kernel");
  if (planned !== undefined && planned.checkpointBytes !== null)
    rows.push("a restore that fails on the new release adds the warm-up");
  return rows.map((text) => ["downtime", text]);
}

function wayText({ method, low, high, isPlanned }: Downtime): string {
  const [size, unit] = high > 2 * MINUTE ? [MINUTE, "min"] : [SECOND, "s"];
  const values = [low, high].map((span) => Number((span / size).toFixed(span < 10 * size ? 1 : 0)));
  return `${method} ${[...new Set(values)].join(" to ")} ${unit}${isPlanned ? " (planned)" : ""}`;
}

function sizeText(bytes: number): string {
  const [size, unit] = bytes >= 1e9 ? [1e9, "GB"] : [1e6, "MB"];
  return `${Number((bytes / size).toFixed(1))} ${unit}`;
}
