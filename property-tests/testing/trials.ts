import { TRIALS } from "../../core/checks/selfcheck/trials/index.js";
import { provideTrials } from "../../sim/simulation/index.js";

// As `orrery/sim` does. Tests that import its folders directly would otherwise depend on what ran before them.
provideTrials(TRIALS);
