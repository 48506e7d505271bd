import { expect, test } from "vitest";
import { notices } from "../testing/notices.js";
import { tryEtcd } from "./trial.js";

test("a trial notices a lease that ends at its first deadline, although it was renewed", () => {
  const bug = { "etcd-lease-expires-at-first-deadline": true } as const;
  expect(notices((seed) => tryEtcd(seed, bug), 30)).toBe(true);
});

test("a trial accepts a lease that a restarted member has extended by a long election timeout", () => {
  expect(tryEtcd(104428469)).toBeNull();
});
