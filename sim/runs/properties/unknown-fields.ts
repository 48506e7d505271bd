/** JavaScript reads a misspelt field as `undefined`, with which most properties hold. */
import { getCallSites } from "node:util";
import { nearest } from "../../scenario/index.js";
import { PropertyMistake } from "./property.js";

/** The language itself asks any object for these. */
const PROBED: ReadonlySet<string> = new Set(["toJSON", "then"]);

/** Libraries of assertions and of formatting ask for many fields, to find out what an object is. */
const OF_LIBRARIES = /^node:|[/\\]node_modules[/\\]/;

/** The prototype of what properties read. Only a field that an object lacks reaches it, so it costs nothing otherwise. */
export const REFUSES_UNKNOWN_FIELDS: object = new Proxy(
  {},
  {
    get(target, field, receiver: object) {
      if (typeof field === "symbol" || field in target || PROBED.has(field))
        return Reflect.get(target, field, receiver);
      if (OF_LIBRARIES.test(getCallSites(2)[1]?.scriptName ?? "")) return undefined;
      const known = Object.keys(receiver);
      const meant = nearest(field.replace(/^(?:is|has|get)(?=[A-Z])/, "").toLowerCase(), known);
      const advice = meant === null ? `there are ${known.join(", ")}` : `did you mean ${meant}?`;
      throw new PropertyMistake(`it reads the field ${field}, which does not exist; ${advice}`);
    },
  },
);
