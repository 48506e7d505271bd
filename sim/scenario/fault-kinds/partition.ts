import { nextBelow, permutation } from "../../../core/kernel/index.js";
import { eachLink } from "../resolve/sides.js";
import { defineFault } from "./define.js";
import { lateOption } from "./parameters.js";
import { drawSides, links } from "./targets.js";

/** No packets pass from the first set to the second; unless `oneWay`, none pass back either. */
export const partition = defineFault({
  kind: "partition",
  about: "No packets pass between the two sides",
  aboutBudget: "No packets pass between some hosts and the others",
  on: links((choice) => {
    const { scenario, generator, hosts, hostsAtOnce } = choice;
    // Isolating more than half of the hosts is the same as isolating the others.
    const half = Math.floor(scenario.hosts.length / 2);
    const count = 1 + nextBelow(generator, Math.max(1, Math.min(hosts.length, hostsAtOnce, half)));
    const cut = permutation(generator, hosts.length)
      .slice(0, count)
      .flatMap((i) => hosts[i] ?? [])
      .sort((left, right) => left - right);
    return drawSides(choice, cut);
  }),
  parameters: {
    hold: lateOption(
      "hold",
      "Whether what programs have sent arrives as soon as the fault ends, and not after the backoff of TCP",
    ),
  },
  aims: true,
  mayLast: true,
  silences: true,
  downUntil: (_, __, end) => end,
  beginWithoutOs({ from, to, oneWay, hold }, world) {
    world.cut(from, to, oneWay, 1);
    return () => {
      world.cut(from, to, oneWay, -1);
      // A cut of one direction stalls the other too, because its acknowledgements are lost.
      if (hold)
        eachLink({ from, to, oneWay: false }, (a, b) => world.connections.resendPrograms?.(a, b));
    };
  },
});
