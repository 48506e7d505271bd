import { Members } from "../../adapters/serve/members/index.js";
import { files } from "../../sim/programs/files/index.js";
import { gates } from "../../sim/programs/gates/index.js";
import { go } from "../../sim/programs/go/index.js";
import { native } from "../../sim/programs/native/index.js";
import { networkWith } from "../../sim/programs/net/index.js";
import { builtIns } from "../../sim/programs/node/built-ins/index.js";
import { node } from "../../sim/programs/node/process/index.js";
import { pods } from "../../sim/programs/pods/index.js";
import type { Part } from "../../sim/programs/runtime/index.js";
import { withSteps } from "../../sim/programs/steps.js";
import { clientWith } from "../client/index.js";
import { webWork } from "../web/client/index.js";

/**
 * The engines, and what programs can use. The first engine that runs a program gets it. `builtIns` is last, because the modules
 * that it loads keep the functions that they find.
 */
export const PARTS: readonly Part[] = withSteps([
  networkWith(Members),
  files,
  native,
  go,
  node,
  pods,
  clientWith(webWork),
  gates,
  builtIns,
]);
