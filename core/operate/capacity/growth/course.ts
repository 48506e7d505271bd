import { poolDoubt } from "../../../models/kubernetes/index.js";
import { STEP } from "../find/index.js";
import type { Inventory } from "../inventory.js";
import type { GrowthFinding } from "../timeline.js";
import { countEach } from "../typical.js";
import type { Replica } from "./demand.js";
import { grown } from "./replicas.js";
import { type Shortage, type Standard, shortagesOf } from "./shortages.js";
import { autoscalerFor, type Site, type Supply } from "./supply.js";

/** A pool that still lacks room after so many purchases in one period breaks its limit. */
const PURCHASES_MAX = 40;

/** A cluster that grows one period after the other. Pods stay where they were placed, and nodes are never removed. */
export class Course {
  inventory: Inventory;
  /** The site of each host that was added. */
  readonly added: Site[] = [];
  /** By the number of a pool. Such a pool stays as it was one period earlier, so that it hides nothing about the others. */
  readonly breaks = new Map<number, GrowthFinding>();
  /** The first of each name. */
  readonly doubts = new Map<string, GrowthFinding>();
  readonly #supply: Supply;
  readonly #standard: Standard;
  readonly #buys: boolean;

  constructor(today: Inventory, supply: Supply, standard: Standard, buys: boolean) {
    this.inventory = today;
    this.#supply = supply;
    this.#standard = standard;
    this.#buys = buys;
  }

  /** Adds the replicas of a period, and the hosts that they need and can get. */
  advance(period: number, wanted: readonly Replica[]): void {
    this.#supply.register(wanted);
    let added: Site[] = [];
    const isGrowing = ({ pool }: Replica | Site): boolean => !this.breaks.has(pool);
    for (let purchases = 0; ;) {
      const add = [...Map.groupBy(added, (site) => site)].map(([{ models }, { length }]) => ({
        count: length,
        size: {},
        like: models,
      }));
      const question = { ...this.#standard.question, add };
      const { inventory, refused } = grown(this.inventory, wanted.filter(isGrowing), question);
      const { isAtRest, others, shortages } = this.#look(inventory);
      if (shortages.length === 0) {
        for (const { name, detail } of others) this.#doubt({ period, name, detail });
        this.#noteDoubts(period, refused, added);
        this.inventory = inventory;
        this.added.push(...added);
        return;
      }
      // For a loss or a drain, the ordinary forecast has asked the autoscalers already.
      const mayAdd = (site: Site, besides: readonly Site[]): boolean =>
        isGrowing(site) &&
        (this.#buys ||
          (isAtRest && autoscalerFor(this.inventory, site, [...added, ...besides]) !== undefined));
      const more = this.#supply.hostsFor(shortages, [...this.added, ...added], mayAdd);
      if (more.length > 0 && purchases++ < PURCHASES_MAX) {
        added.push(...more);
        if (this.#buys && purchases > 1) added.push(...this.#roundedUp(more));
        continue;
      }
      for (const { pods, property } of shortages) {
        const finding = { period, name: property.name, detail: property.detail };
        for (const pool of this.#supply.poolsFor(pods)) this.breaks.getOrInsert(pool, finding);
      }
      added = added.filter(isGrowing);
      purchases = 0;
    }
  }

  /** The further hosts that make a purchase a step of some size. One host at a time would take a large pool dozens of looks. */
  #roundedUp(more: readonly Site[]): Site[] {
    return [...countEach(more)].flatMap(([site, count]) => {
      const size = site.hosts.length + this.added.filter((each) => each === site).length;
      return Array<Site>(Math.max(0, Math.floor(size * STEP) - count)).fill(site);
    });
  }

  /** The shortages of the first look that finds any in a pool that still grows, and the harms that no pool could mend. */
  #look(inventory: Inventory): Look {
    const others: Shortage["property"][] = [];
    let isAtRest = true;
    for (const found of shortagesOf(inventory, this.#standard)) {
      const shortages = found.filter(({ pods, property }) => {
        const pools = this.#supply.poolsFor(pods);
        if (pools.length === 0) others.push(property);
        return pools.some((pool) => !this.breaks.has(pool));
      });
      if (shortages.length > 0) return { shortages, isAtRest, others };
      isAtRest = false;
    }
    return { shortages: [], isAtRest, others };
  }

  #noteDoubts(period: number, refused: readonly Replica[], added: readonly Site[]): void {
    for (const { model } of refused) {
      const detail = `the workload of ${model.name} stops growing, because no node may take a further replica`;
      this.#doubt({ period, name: "replicas", detail });
    }
    for (const site of new Set(added)) {
      const pool = autoscalerFor(this.inventory, site, []);
      for (const detail of pool ? poolDoubt(pool) : [])
        this.#doubt({ period, name: "autoscaler", detail });
    }
  }

  #doubt(finding: GrowthFinding): void {
    // The forecast for today has its own properties.
    if (finding.period > 0) this.doubts.getOrInsert(finding.name, finding);
  }
}

interface Look {
  readonly shortages: readonly Shortage[];
  readonly isAtRest: boolean;
  readonly others: readonly Shortage["property"][];
}
