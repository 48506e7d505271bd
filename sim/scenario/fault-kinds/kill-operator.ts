import * as z from "zod";
import { oneOrMore } from "../schema/fields.js";
import * as json from "../schema/json-fields.js";
import { defineFault } from "./define.js";
import { oneOf, type Parameter } from "./parameters.js";
import { HOST } from "./targets.js";

const WORKLOAD = "Name of the operator's workload. Without it, any operator";
const WRITE =
  "Verb and resource of the write, such as patch pods or update clusters/status. Without it, any write";

/** A text that must be equal, unless it is left out. */
function filter(
  key: string,
  schema: z.ZodString,
  about: string,
): Parameter<string, readonly string[]> {
  return {
    ...oneOf(key, json.text, (text) => (text === "" ? null : JSON.stringify(text))),
    plan: schema.default("").describe(about),
    budget: oneOrMore(schema).prefault("").describe(about),
  };
}

const write = z
  .string()
  .regex(
    /^(?:(?:create|update|patch|delete|deletecollection) [\w.-]+(?:\/[\w.-]+)?)?$/,
    'a verb and a resource, such as "patch pods"',
  );

/** Its host is that of the real API, whose audit log shows each write. The runtime of pods kills the writer when it sees one there. */
export const killOperator = defineFault({
  kind: "kill-operator",
  about: "SIGKILL to an operator's pod after its next write to the API, before it has the reply",
  on: HOST,
  parameters: {
    workload: filter("workload", z.string(), WORKLOAD),
    write: filter("write", write, WRITE),
  },
  isEffect: ({ id }, { kind, fields }) => kind === "api.wrote" && fields.fault === id,
  begin: () => () => {},
});
