import { createGenerator } from "../../../core/kernel/index.js";
import { positiveDurationSpan } from "../schema/fields.js";
import { drawSpan } from "../values/span.js";
import { defineFault } from "./define.js";
import { delay } from "./parameters.js";
import { HOST } from "./targets.js";

/** Every disk sync takes longer by `delay`. */
export const slowDisk = defineFault({
  kind: "slow-disk",
  about: "Disk syncs take longer",
  on: HOST,
  parameters: {
    delay: {
      ...delay("delay", positiveDurationSpan.describe("Time added to each sync")),
      field: "delay",
    },
  },
  aims: true,
  silences: true,
  downUntil: (fault, { etcd }, end) => (fault.delay.high < etcd.election ? null : end),
  beginWithoutOs(fault, { disks }) {
    const draws = createGenerator(fault.id, "slow-disk");
    return disks.slow(fault.host, () => drawSpan(draws, fault.delay));
  },
});
