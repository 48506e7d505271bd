import type { PluginSpec, Workload } from "../scenario.js";
import type { RawScenario } from "../schema/schema.js";
import type { SourceDocument } from "../yaml/document.js";

/** A request without a path is a command of Redis. */
export const isHttp = (request: string): boolean => /^\w+ +\//.test(request);

/** The built-in client, with either requests or a module. Undefined after a reported mistake. */
export function resolveClient(
  source: SourceDocument,
  { client, ...workload }: NonNullable<RawScenario["workload"]>,
  readModule: (name: string) => PluginSpec | undefined,
): Workload | undefined {
  const { write, read, update, setup = [], headers } = workload;
  const refuse = (found: string, expected: string, advice: string): undefined => {
    source.report(["workload"], "E_SCENARIO_VALUE", found, expected, advice);
  };
  if (client !== undefined) {
    if ((write ?? read ?? update ?? workload.delete ?? setup[0] ?? headers[0]) !== undefined)
      return refuse("a client and requests", "one of them", "Let the module make all requests.");
    return {
      ...workload,
      write: "write {key} {value}",
      read: "read {key}",
      client: readModule(client),
    };
  }
  if (write === undefined || read === undefined)
    return refuse(
      `no ${write ? "read" : "write"}`,
      "`write` and `read`, or `client`",
      "Add the key.",
    );
  if (setup.some((step) => isHttp(step) !== isHttp(write)))
    return refuse(
      "a setup in another protocol",
      "that of the write",
      "A request without a path is a Redis command.",
    );
  return { ...workload, write, read };
}
