import * as z from "zod";
import { type MethodSettings, REBOOT_METHODS } from "../../../core/models/update/index.js";
import { durationSpan, keys, oneOrMore, size, text } from "../schema/fields.js";
import * as json from "../schema/json-fields.js";

const OTHERWISE = ["start", "fail"] as const;

/** The keys of `reboot` that say how a host reboots and what it keeps, in scenarios and in policy files. */
export const methodFields = {
  method: z
    .enum(REBOOT_METHODS)
    .optional()
    .describe("kexec skips the firmware; soft-reboot also keeps the old kernel. Default: reboot"),
  kexec_takes: durationSpan
    .optional()
    .describe("Time of a boot by kexec. Default: 40% of a full one"),
  soft_reboot_takes: durationSpan.optional().describe("Time of a soft reboot. Default: 2s..10s"),
  checkpoint: keys({
    units: oneOrMore(text).describe("Units by name or glob"),
    memory: size.prefault("500MB").describe("Memory of each process"),
    dump: durationSpan
      .optional()
      .describe("Time of a dump. Default: 0.1s and 1.3s..4s for each GB"),
    restore: durationSpan
      .optional()
      .describe("Time of a restore. Default: 0.1s and reading the memory from the disk"),
    own_files: z
      .boolean()
      .prefault(false)
      .describe("The process maps no file of the OS, as in a container"),
    otherwise: z
      .enum(OTHERWISE)
      .prefault("start")
      .describe("After a failed restore: start afresh, or let the unit fail"),
  })
    .optional()
    .describe("Units whose process is dumped before the reboot, and restored with its memory"),
};

type Written = z.output<z.ZodObject<typeof methodFields>>;

/** Returns what these keys say; null if none is given. */
export function methodSettingsOf(written: Written): MethodSettings | null {
  const {
    method,
    kexec_takes: kexecTakes,
    soft_reboot_takes: softRebootTakes,
    checkpoint,
  } = written;
  if ((method ?? kexecTakes ?? softRebootTakes ?? checkpoint) === undefined) return null;
  return {
    method: method ?? "reboot",
    ...(kexecTakes && { kexecTakes }),
    ...(softRebootTakes && { softRebootTakes }),
    ...(checkpoint && {
      checkpoint: {
        units: [checkpoint.units]
          .flat()
          .map((unit) => (/\.[a-z*]+$|\*$/.test(unit) ? unit : `${unit}.service`)),
        memoryBytes: checkpoint.memory,
        ...(checkpoint.dump && { dump: checkpoint.dump }),
        ...(checkpoint.restore && { restore: checkpoint.restore }),
        hasOwnFiles: checkpoint.own_files,
        otherwise: checkpoint.otherwise,
      },
    }),
  };
}

/** The settings, as log headers store them. */
export const methodJson: z.ZodType<MethodSettings> = z.strictObject({
  method: z.enum(REBOOT_METHODS),
  kexecTakes: json.positiveSpan.optional(),
  softRebootTakes: json.positiveSpan.optional(),
  checkpoint: z
    .strictObject({
      units: json.texts,
      memoryBytes: json.count,
      dump: json.positiveSpan.optional(),
      restore: json.positiveSpan.optional(),
      hasOwnFiles: z.boolean(),
      otherwise: z.enum(OTHERWISE),
    })
    .optional(),
});
