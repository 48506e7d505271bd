import * as z from "zod";
import { hosts, oneOrMore, text, unitName } from "../schema/fields.js";
import * as json from "../schema/json-fields.js";
import { defineAction } from "./define.js";

export const publishPackage = defineAction({
  kinds: ["publish-package"],
  about: "Release a package, which hosts with package_updates install when their timer elapses",
  keys: {
    package: text.describe("Name of the package"),
    restarts: oneOrMore(unitName).default([]).describe("Units that its installation restarts"),
    needs_reboot: z.boolean().default(false).describe("Whether it needs a reboot, like a kernel"),
    hosts: hosts.default(["*"]).describe("Hosts whose repository gets it. Default: all"),
  },
  fields: { package: json.text, restarts: json.texts, needsReboot: z.boolean(), hosts: json.nodes },
  takesAway: ["publish-package"],
  resolve({ needs_reboot: needsReboot }, { source, path, names }) {
    if (names.hosts.every(({ packageUpdates }) => packageUpdates === undefined)) {
      const [found, expected] = ["no host with `package_updates`", "a host that installs packages"];
      const advice = "Add `package_updates: {}` to a group of hosts.";
      source.report([...path, "do"], "E_SCENARIO_REFERENCE", found, expected, advice);
    }
    return { needsReboot };
  },
  perform({ package: name, restarts, needsReboot, hosts: all }, world) {
    const stimulus = { kind: "package", release: { name, restarts, needsReboot } } as const;
    for (const host of all) world.deliver(host, stimulus, -1);
  },
});
