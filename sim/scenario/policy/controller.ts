import * as z from "zod";
import { CONTROLLER_NAMES } from "../../../core/models/drain-controller/index.js";
import {
  countOrShare,
  duration,
  keys,
  oneOrMore,
  positiveDuration,
  text,
} from "../schema/fields.js";

/** Hosts at once: a number, or a share that is rounded down, but is at least 1. */
export type HostsAtOnce = number | { readonly ppm: number };

export const WEEKDAYS = ["Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"] as const;

const LONG_DAYS = ["sunday", "monday", "tuesday", "wednesday", "thursday", "friday", "saturday"];

/** Such as `Mon`, `mo` or `monday`. */
const weekday = z
  .preprocess((value) => {
    const word = String(value).toLowerCase();
    return (
      (word.length > 1 && WEEKDAYS[LONG_DAYS.findIndex((day) => day.startsWith(word))]) || value
    );
  }, z.enum(WEEKDAYS))
  .transform((day) => WEEKDAYS.indexOf(day));

/** Keys of `reboot` for a controller that drains hosts. Each implies the strategy `rolling`. */
export const controllerFields = {
  controller: z.enum(CONTROLLER_NAMES).optional(),
  pools: z
    .array(
      keys({
        name: text,
        hosts: oneOrMore(text).optional(),
        labels: z.record(text, z.string()).optional(),
        members: z.boolean().optional(),
        max_reboots: countOrShare.optional(),
        paused: z.boolean().optional(),
      }),
    )
    .optional(),
  days: z.array(weekday).min(1).optional(),
  drain: keys({
    timeout: positiveDuration.optional().describe("How long a drain may take"),
    // biome-ignore lint/suspicious/noThenProperty: it is never a function, so nothing awaits it
    then: z
      .enum(["retry", "reboot", "skip", "stop"])
      .optional()
      .describe("What happens after the timeout"),
    force: z.boolean().optional().describe("Also evict pods without a controller"),
    delete_emptydir_data: z.boolean().optional().describe("Also evict pods with an emptyDir"),
  }).optional(),
  period: positiveDuration.optional(),
  replace: z.boolean().optional(),
  budgets: z.array(keys({ name: text, released_after: duration })).optional(),
};

/** What a policy says about its controller. Days count from Sunday. */
export type ControllerPolicy = Readonly<z.output<z.ZodObject<typeof controllerFields>>>;

export const CONTROLLER_KEYS = Object.keys(controllerFields) as (keyof ControllerPolicy)[];
