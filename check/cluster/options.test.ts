import { expect, expectTypeOf, test } from "vitest";
import { type ClusterOptions, cluster, type Settings } from "./index.js";

// The compiler judges most of this file: npm run typecheck.

test("a misspelled key is a type error at any depth", () => {
  const wrong: ClusterOptions[] = [
    // @ts-expect-error
    { host: 3 },
    // @ts-expect-error
    { fleet: { agent_tll: "30s" } },
    // @ts-expect-error
    { reboot: { healthy: { unit: "web.service", witin: "1m" } } },
    // @ts-expect-error
    { update: { groups: { canary: { chanel: "beta" } } } },
    // @ts-expect-error
    { releases: [{ version: "1010.0.0", defects: [{ kind: "exit", units: "web.service" }] }] },
    // @ts-expect-error
    { processes: { web: { ready_afer: "1s" } } },
    // @ts-expect-error
    { faults: { budget: { crashes: { count: 1, for: "1s" } } } },
    // @ts-expect-error
    { faults: { budget: { crash: { count: 1, for: "1s", lose_disks: "1%" } } } },
    // @ts-expect-error
    { faults: { plan: [{ kind: "crash", at: "1s", for: "1s", hots: "host-1" }] } },
    // @ts-expect-error
    { timeline: [{ at: "1s", do: "publish", verison: "1010.0.0" }] },
    // @ts-expect-error
    { faults: "nome" },
    // @ts-expect-error
    { etcd: { pre_vote: "yes" } },
    // @ts-expect-error
    { fleet: { agent_ttl: true } },
  ];
  for (const options of wrong) expect(() => cluster(options).scenario).toThrow(TypeError);
});

test("the keys of a scenario are options", () => {
  const { scenario } = cluster({
    name: "typed",
    quiet_time: "skip",
    reboot: { strategy: "etcd-lock", max_reboots: 2 },
    processes: { web: { hosts: "host-1", exits: { after: "1s..2s", code: 1 } } },
    faults: { budget: { crash: { count: "0..1", for: "1s", hosts: ["host-1"] } } },
  });
  expect(scenario.name).toBe("typed");
});

test("values that the types of earlier releases accepted still compile", () => {
  const earlier = (settings: Settings, word: string): ClusterOptions[] => [
    { faults: settings, safeguards: settings, etcd: settings, fleet: settings, update: settings },
    { processes: settings, network: settings, containers: settings },
    { releases: [settings], clients: [settings], expect: [settings] },
    { faults: { budget: settings }, containers: { images: settings }, processes: { a: settings } },
    { faults: { plan: [settings] }, fleet: { ...settings, agent_ttl: word } },
    { safeguards: { fleet_profile: word }, releases: [{ defects: [{ kind: word }] }] },
  ];
  expectTypeOf(earlier).toBeFunction();
  expectTypeOf<ClusterOptions["fleet"]>().toExtend<Settings | undefined>();
  expectTypeOf<ClusterOptions["processes"]>().toExtend<Settings | undefined>();
});
