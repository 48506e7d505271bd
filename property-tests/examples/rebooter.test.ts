import { test } from "vitest";
import { cluster } from "../../check/index.js";

test("the rebooter keeps etcd's quorum", () =>
  cluster({ faults: "none", plugins: [new URL("./rebooter.mjs", import.meta.url)] })
    .unit("rebooter.service", "[Service]\nExecStart=/bin/rebooter\n[X-Fleet]\nGlobal=true")
    .at("10s", "start rebooter.service")
    .sometimes("a host reboots", (now) => now.seconds > 10 && now.hosts.some(({ up }) => !up))
    .always("quorum", (now) => now.seconds < 10 || now.quorum())
    .check({ seeds: 3 }));
