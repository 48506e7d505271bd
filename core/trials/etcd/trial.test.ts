import { expect, test } from "vitest";
import { tryEtcd } from "./trial.js";

const upTo = (count: number) => Array.from({ length: count }, (_, seed) => seed);
const TIMEOUT = { timeout: 120_000 };

test(
  "a trial notices a lease that ends at its first deadline, although it was renewed",
  TIMEOUT,
  () => {
    const bug = { "etcd-lease-expires-at-first-deadline": true } as const;
    expect(upTo(30).flatMap((seed) => tryEtcd(seed, bug) ?? [])).not.toEqual([]);
  },
);
