/** A setup file of Vitest. At the level `ci`, it skips the tests that `soak-only.txt` lists. */
import { beforeEach } from "vitest";
import { IS_CI } from "../../core/kernel/testing/sample.js";
import { isSoakOnly } from "./levels.js";

if (IS_CI) {
  beforeEach(({ task, skip }) => {
    skip(isSoakOnly(task.file.name, task.fullTestName), "left to the soak");
  });
}
