import { expect, test } from "vitest";
import type { Plugin, PluginInvariant } from "../../core/checks/cluster/index.js";
import { defineDaemon } from "../../core/host/index.js";
import { cluster } from "../cluster/index.js";

/** host-1 takes the token after 5 s, and host-2 after 20 s. All hosts tick twice a second. */
const daemon = defineDaemon<{ readonly takesAt: number; ticks: number }>({
  program: "token",
  create: ({ host }) => ({ takesAt: { "host-1": 10, "host-2": 40 }[host] ?? -1, ticks: 0 }),
  step(state, _stimulus, _now, { facts, effects }) {
    facts.push({ kind: state.ticks++ === state.takesAt ? "token.taken" : "token.tick" });
    effects.push({ kind: "arm-timer", timer: "tick", delay: 500_000 });
  },
});

function withInvariant(name: string, holds: PluginInvariant["holds"]) {
  const plugin: Plugin = {
    daemons: [daemon],
    facts: { "token.taken": "{host} took the token", "token.tick": "{host} ticked" },
    invariants: { [name]: { about: "all is well", holds } },
  };
  return cluster({ faults: "none", plugins: [plugin] })
    .unit("token.service", "[Service]\nExecStart=/bin/token\n[X-Fleet]\nGlobal=true")
    .at("5s", "start token.service");
}

test.each(["one-token", "etcd-token"])(
  "the violated invariant %s shows a plugin's rare facts at their times, among frequent ones",
  async (name) => {
    const check = withInvariant(
      name,
      (_, { kind, host }) => kind !== "token.taken" || host !== "host-2",
    ).check({ seeds: 1 });
    await expect(check).rejects.toThrow(
      /0:00:1\d\.\d+ {2}host-1 took the token\n.*0:00:2\d\.\d+ {2}host-2 took the token\n/s,
    );
  },
);

test("a built-in fact that breaks a plugin's invariant is shown", async () => {
  const check = withInvariant("no-unit", (_, { kind }) => kind !== "fleet.task").check({
    seeds: 1,
  });
  await expect(check).rejects.toThrow(/fleet on host-\d: LoadUnit token\.service/);
});

test("a violated property shows a plugin's facts and Orrery's own as sentences", async () => {
  const check = withInvariant("none", () => true)
    .always("it is early", (now) => now.seconds < 20)
    .check({ seeds: 1 });
  await expect(check).rejects.toThrow(
    /\d {2}host-\d became leader.*\d {2}host-1 took the token\n/s,
  );
});
