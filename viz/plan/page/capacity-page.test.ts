import { expect, test } from "vitest";
import { capacityForecast, type Inventory } from "../../../core/operate/capacity/index.js";
import { capacityPage } from "./capacity-page.js";
import { PASSED } from "./testing/judgement.js";

const HOSTILE = "</style><img src=x onerror=alert(1)>";

/** Hosts with one pod each, which fills more than half of its host. */
function inventory(hosts: number): Inventory {
  return {
    resources: [{ name: `cpu${HOSTILE}`, unit: "milli" }],
    hosts: Array.from({ length: hosts }, (_, i) => ({
      name: `${HOSTILE}${i}`,
      group: "",
      version: null,
      zone: `${HOSTILE}${i % 2}`,
      rack: null,
      isMember: false,
      isOpen: true,
      labels: {},
      taints: [],
      capacity: [1_000],
    })),
    pods: Array.from({ length: hosts }, (_, host) => ({
      name: `${HOSTILE}${host}`,
      host,
      requests: [600],
      isBound: false,
      budgets: [],
      rules: { labels: [], tolerates: [], apart: [] },
    })),
    budgets: [],
    leftOut: [HOSTILE],
  };
}

const QUESTION = { fit: null, down: null, packing: "best-fit", seed: 1 } as const;

test("the page shows pods that have no place without a zone, and names stay text", () => {
  const html = capacityPage(
    capacityForecast(inventory(4), { ...QUESTION, lose: ["zone"] }),
    PASSED,
  );
  expect(html).toContain("2 of 2 pods");
  expect(html).not.toContain("<img");
  expect(html.match(/<\/style>/g)).toHaveLength(1);
  expect(html).not.toMatch(/NaN|undefined|Infinity/);
});

test("the page of 10,000 hosts is small", () => {
  const html = capacityPage(capacityForecast(inventory(10_000), { ...QUESTION, lose: [] }), PASSED);
  expect(html.length).toBeLessThan(100_000);
});
