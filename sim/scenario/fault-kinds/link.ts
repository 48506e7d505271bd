import { chance, permutation, pick } from "../../../core/kernel/index.js";
import { eachLink } from "../resolve/sides.js";
import { durationSpan } from "../schema/fields.js";
import type { Span } from "../values/span.js";
import { defineFault } from "./define.js";
import { delay, share, steadier } from "./parameters.js";
import { drawSides, links } from "./targets.js";

/** A link that loses this share of its packets counts as cut. */
const LOSS_IS_OUTAGE_PPM = 500_000;

const LOST = "Share of packets that are lost";

/** Links lose, duplicate and delay packets, in addition to the scenario's `network`. */
export const link = defineFault({
  kind: "link",
  about: "Links lose, duplicate or delay packets",
  on: links((choice) => {
    const { scenario, generator, hosts } = choice;
    const [host, other] = permutation(generator, scenario.hosts.length);
    const one = pick(generator, hosts);
    const single = chance(generator, 500_000);
    const peer = host === one ? other : host;
    return single && peer !== undefined ? { from: [one], to: [peer] } : drawSides(choice, [one]);
  }),
  parameters: {
    lossPpm: { ...share("loss", `${LOST}, added to the link's own`, LOST), field: "lossPpm" },
    duplicatePpm: {
      ...share("duplicate", "Share of packets that arrive twice"),
      field: "duplicatePpm",
    },
    /** Added to the latency of each packet. */
    delay: {
      ...delay("delay", durationSpan.prefault("0").describe("Latency added to each packet")),
      field: "delay",
      simpler: (span: Span) => (span.high > 0 ? [{ low: 0, high: 0 }, ...steadier(span)] : []),
    },
  },
  shrinks: ["duplicatePpm", "lossPpm", "delay"],
  silences: true,
  downUntil: (fault, { etcd }, end) =>
    fault.lossPpm < LOSS_IS_OUTAGE_PPM && fault.delay.high < etcd.election ? null : end,
  beginWithoutOs(fault, { network }) {
    const disturbance = {
      delayLow: fault.delay.low,
      delayHigh: fault.delay.high,
      lossPpm: fault.lossPpm,
      duplicatePpm: fault.duplicatePpm,
      ordered: false,
    };
    eachLink(fault, (from, to) => network.disturb(from, to, disturbance));
    return () => eachLink(fault, (from, to) => network.calm(from, to, disturbance));
  },
});
