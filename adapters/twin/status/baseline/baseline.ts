import type { BaselinePart, HostStatus } from "../../../../core/operate/status/index.js";
import type { Look } from "../look.js";
import { LISTENER_SCRIPT, readListeners } from "./listeners.js";
import { NETWORK_SCRIPT, readAddresses, readRoutes } from "./network.js";
import { packageScript, readPackages } from "./packages.js";
import { PROGRAM_SCRIPT, readPrograms } from "./programs.js";
import type { Sorted } from "./sorted.js";
import { readUnits, UNIT_SCRIPT } from "./units.js";

/** @param knownStamp - that of the packages in the last look */
export const baselineScript = (knownStamp: string): string =>
  [UNIT_SCRIPT, PROGRAM_SCRIPT, LISTENER_SCRIPT, NETWORK_SCRIPT, packageScript(knownStamp)].join(
    "\n",
  );

/** For each part, the output that the script skips on a host without the means for it. */
const SOURCES: readonly (readonly [part: BaselinePart, output: string, reason: string])[] = [
  ["package", "package-stamp", "the host has neither dpkg-query nor rpm"],
  ["program", "cgroups", "the host has no /proc/1/cgroup"],
  ["tcp", "tcp", "the host has no /proc/net/tcp"],
  ["udp", "udp", "the host has no /proc/net/udp"],
  ["address", "addresses", "the host has no program ip"],
  ["route", "routes", "the host has no program ip"],
];

/** If one of these fails, its output is no list of what the host has. */
const LISTINGS = "active baseline cgroups tcp tcp6 udp udp6 addresses routes packages".split(" ");

type Picture = Pick<HostStatus, "baseline" | "varying" | "unlisted" | "packages" | "restarted">;

/** Returns nothing if the script was not asked for it. If a listing has failed, the look gets the reason. */
export function baselineOf(look: Look): Picture {
  if (!look.has("port-range")) return {};
  const failed = LISTINGS.find((output) => look.has(output) && !look.hasSucceeded(output));
  if (failed !== undefined) {
    look.miss("baseline", failed);
    return {};
  }
  const units = readUnits(look);
  const { services, restarted } = units;
  const addresses = readAddresses(look, services);
  const listeners = readListeners(look, services, addresses.fixed);
  const { ephemeralFrom } = listeners;
  const programs = readPrograms(look, units.active, units.required);
  const parts: Sorted[] = [units, programs, listeners, addresses, readRoutes(look, services)];
  const all = (need: keyof Sorted): string[] => [...new Set(parts.flatMap((part) => part[need]))];
  const absent = SOURCES.filter(([, output]) => !look.has(output));
  const unlisted = Object.fromEntries(absent.map(([part, , reason]) => [part, reason]));
  const varying = all("varying");
  return {
    baseline: {
      required: all("required"),
      optional: all("optional"),
      ...(ephemeralFrom !== undefined && { ephemeralFrom }),
    },
    ...(varying.length > 0 && { varying }),
    ...(absent.length > 0 && { unlisted }),
    ...(look.has("package-stamp") && { packages: readPackages(look) }),
    ...(restarted.length > 0 && { restarted }),
  };
}
