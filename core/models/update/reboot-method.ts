import { type Bytes, MILLISECOND, type Micros, SECOND } from "../../kernel/index.js";

/** `kexec` skips firmware and boot loader. `soft-reboot` restarts only user space, so the old kernel runs on. */
export const REBOOT_METHODS = ["reboot", "kexec", "soft-reboot"] as const;

export type RebootMethod = (typeof REBOOT_METHODS)[number];

/** A time between two values, both included. */
interface Between {
  readonly low: Micros;
  readonly high: Micros;
}

/** How a host reboots for an update, and what it keeps. Absent times are estimated. */
export interface MethodSettings {
  readonly method: RebootMethod;
  readonly kexecTakes?: Between | undefined;
  readonly softRebootTakes?: Between | undefined;
  readonly checkpoint?: CheckpointSettings | undefined;
}

/** Units whose main process CRIU dumps before the reboot, and restores after it. */
export interface CheckpointSettings {
  /** Names or globs. */
  readonly units: readonly string[];
  /** Memory of each process. */
  readonly memoryBytes: Bytes;
  readonly dump?: Between | undefined;
  readonly restore?: Between | undefined;
  /** The process maps no file of the host's OS, as in a container. */
  readonly hasOwnFiles: boolean;
  /** What follows a failed restore: a start without the memory, or a failure of the unit. */
  readonly otherwise: "start" | "fail";
}

/** Published measurements: 22 s instead of 47 s on a desktop, 59 s instead of 160 s on a server. */
const KEXEC_SHARE = 0.4;

/** An estimate. Reports say only "seconds". */
const SOFT_REBOOT: Between = { low: 2 * SECOND, high: 10 * SECOND };

/** Returns the time without user space for a method, given that of a full reboot. A shortcut never takes longer by default. */
export function bootTimeOf(method: RebootMethod, settings: MethodSettings, full: Between): Between {
  if (method === "reboot") return full;
  const kexec = {
    low: Math.round(full.low * KEXEC_SHARE),
    high: Math.round(full.high * KEXEC_SHARE),
  };
  if (method === "kexec") return settings.kexecTakes ?? kexec;
  const { low, high } = SOFT_REBOOT;
  return (
    settings.softRebootTakes ?? { low: Math.min(low, kexec.low), high: Math.min(high, kexec.high) }
  );
}

const GIGABYTE = 1e9;

/** Returns how long a dump takes. The default is 0.1 s and 1.3 to 4 s for each GB, an estimate from a few published cases. */
export function dumpTimeOf({ dump, memoryBytes }: CheckpointSettings): Between {
  const at = (perGigabyte: Micros) =>
    100 * MILLISECOND + Math.round((memoryBytes / GIGABYTE) * perGigabyte);
  return dump ?? { low: at(1300 * MILLISECOND), high: at(4 * SECOND) };
}

/** Returns how long a restore takes. The page cache is empty after a reboot, so by default the disk decides. */
export function restoreTimeOf(
  { restore, memoryBytes }: CheckpointSettings,
  diskBytesPerSecond: number,
): Between {
  const time = 100 * MILLISECOND + Math.round((memoryBytes / diskBytesPerSecond) * SECOND);
  return restore ?? { low: time, high: time };
}

/** What a release changes that a checkpoint depends on. */
export const RESTORE_OBSTACLES = ["libraries", "kernel", "cpu"] as const;

export type RestoreObstacle = (typeof RESTORE_OBSTACLES)[number];

const REFUSALS: Readonly<Record<RestoreObstacle, string>> = {
  libraries: "a mapped file has a bad build-ID",
  kernel: "CRIU does not know the new kernel",
  cpu: "the CPU lacks a feature that it had",
};

/** Returns why a checkpoint cannot be restored on a release with these obstacles; null if it can. Microcode comes with the kernel. */
export function restoreRefusal(
  obstacles: readonly RestoreObstacle[],
  process: { readonly hasOwnFiles: boolean; readonly hasNewKernel: boolean },
): string | null {
  const found = obstacles.find((one) =>
    one === "libraries" ? !process.hasOwnFiles : process.hasNewKernel,
  );
  return found === undefined ? null : REFUSALS[found];
}
