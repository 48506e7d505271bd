import {
  checkLinearizable,
  ILLEGAL,
  type Model,
} from "../../core/clients/linearizability/index.js";
import type { RegisterOperation } from "../analysis/incident/index.js";
import { historyPicture } from "./history.js";
import type { Svg } from "./svg.js";

/** Pixels that the label of an operation needs. */
const STEP = 130;

/** Draws the built-in client's operations on one key. They take milliseconds and lie seconds apart, so the axis is their order. */
export function registersPicture(operations: readonly RegisterOperation[]): Svg {
  const model: Model<string, RegisterOperation, string> = {
    name: `key ${operations[0]?.key}`,
    init: () => "",
    step: (state, { isWrite, value }) =>
      isWrite || value === state ? { ok: true, state: value } : ILLEGAL,
    stateKey: (state) => state,
    describe: ({ server, isWrite, value }) =>
      `${server}: ${isWrite ? "write" : "read"} ${value || "nothing"}`,
  };
  const order = operations
    .flatMap(({ call, result }) => [call.seq, result?.seq ?? []].flat())
    .sort((a, b) => a - b);
  const servers = [...new Set(operations.map(({ server }) => server))];
  const history = operations.map((input) => ({
    client: servers.indexOf(input.server),
    input,
    output: input.result && input.value,
    call: order.indexOf(input.call.seq),
    return: input.result && order.indexOf(input.result.seq),
  }));
  return historyPicture(model, history, checkLinearizable(model, history, { explain: true }), {
    width: Math.max(900, order.length * STEP),
  });
}
