import { judgeProperties } from "../../../../core/kernel/index.js";

/** For tests of the parts of a page that don't depend on the verdict. */
export const PASSED = judgeProperties([{ name: "ends", state: "held", detail: "it ends" }]);
