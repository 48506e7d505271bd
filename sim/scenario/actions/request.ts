import * as z from "zod";
import { MILLISECOND, type Micros } from "../../../core/kernel/index.js";
import { text } from "../schema/fields.js";
import * as json from "../schema/json-fields.js";
import { defineAction } from "./define.js";

/** A client whose connection is refused tries again after this time. */
const RETRY: Micros = 100 * MILLISECOND;

const hasOnlyFiniteNumbers = (value: unknown): boolean =>
  typeof value === "number"
    ? Number.isFinite(value)
    : typeof value !== "object" || Object.values(value ?? {}).every(hasOnlyFiniteNumbers);

const value = z
  .unknown()
  .refine(
    (given) => given !== undefined && hasOnlyFiniteNumbers(given),
    "plain data whose numbers are finite",
  );

/** A request waits until its daemon runs, so that none is lost in silence. No link delays it. */
export const request = defineAction({
  kinds: ["request"],
  about: "Give a request to a daemon of a plugin, as soon as that runs",
  keys: {
    host: text.describe("Host of the daemon"),
    program: text.describe("The daemon's program"),
    request: value.describe("Any plain data"),
  },
  fields: { host: json.node, program: json.text, request: z.unknown() },
  perform({ host, program, request: given }, world) {
    const attempt = (): void => {
      const daemons = [...(world.hosts[host]?.daemons.values() ?? [])];
      if (world.isPaused(host) || !daemons.some(({ name }) => name === program)) {
        world.schedule(world.at + RETRY, attempt);
        return;
      }
      // The daemon may change what it gets, and the scenario serves many runs.
      const stimulus = { kind: "request", request: JSON.parse(JSON.stringify(given)) } as const;
      const packet = { kind: "daemon", program, stimulus } as const;
      world.deliver(host, { kind: "packet", from: host, packet }, -1);
    };
    attempt();
  },
});
