import { createGenerator, type Generator, nextBelow, permutation } from "../../../kernel/index.js";
import type { Packing } from "../forecast.js";
import type { Inventory } from "../inventory.js";
import { type Kind, Kinds } from "../kinds.js";
import { Placer } from "../placer.js";
import { Space } from "../space.js";

/** The GPUs that all pods request together, in percent of those there are. */
const LOAD_PERCENT = 130;

/** How {@link packAsPublished} works, to be shown with its results. */
export const PUBLISHED_MODE =
  "GPU hosts only, pods shuffled and topped up at random to 130 % of the GPUs, no departures";

/**
 * Packs a workload as the publication of the OpenB traces does (USENIX ATC 2023), and returns the share of all GPUs that is
 * allocated in the end, in percent.
 *
 * The names of the hosts are shuffled too. Scores are whole numbers, so draws are frequent, and the first name wins them. In the
 * order of the trace, equal hosts stand together, and FGD allocates one point less.
 */
export function packAsPublished(inventory: Inventory, packing: Packing, seed: number): number {
  const gpu = inventory.resources.findIndex(({ name }) => name === "gpu");
  const chance = createGenerator(seed, "published workload");
  const withGpus = inventory.hosts.filter(({ capacity }) => (capacity?.[gpu] ?? 0) > 0);
  const hosts = shuffle(withGpus, chance);
  const total = hosts.reduce((sum, { capacity }) => sum + (capacity?.[gpu] ?? 0), 0);
  const kinds = new Kinds();
  const pods = inventory.pods.map((pod) => kinds.of(pod));
  const arriving = tune(pods, gpu, (total * LOAD_PERCENT) / 100, chance);
  const space = new Space({ ...inventory, hosts });
  const placer = Placer.of(space, packing, pods, seed);
  let allocated = 0;
  for (const pod of arriving) if (placer.place(pod) >= 0) allocated += pod.requests[gpu] ?? 0;
  return total === 0 ? 0 : (100 * allocated) / total;
}

/** Shuffles pods, and adds copies of random ones until the next would exceed the load. Removes some if there are too many. */
function tune(pods: readonly Kind[], gpu: number, load: number, chance: Generator): Kind[] {
  const arriving = shuffle(pods, chance);
  let requested = pods.reduce((sum, { requests }) => sum + (requests[gpu] ?? 0), 0);
  while (requested > load) {
    const [removed] = arriving.splice(nextBelow(chance, arriving.length), 1);
    requested -= removed?.requests[gpu] ?? 0;
  }
  while (requested > 0) {
    const pod = pods[nextBelow(chance, pods.length)];
    const request = pod?.requests[gpu] ?? 0;
    if (pod === undefined || requested + request > load) break;
    requested += request;
    arriving.push(pod);
  }
  return arriving;
}

function shuffle<T>(items: readonly T[], chance: Generator): T[] {
  return permutation(chance, items.length).flatMap((i) => {
    const item = items[i];
    return item === undefined ? [] : [item];
  });
}
