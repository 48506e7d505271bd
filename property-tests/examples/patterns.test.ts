import { test } from "vitest";
import { cluster } from "../../check/index.js";

const web = cluster({ hosts: 3 })
  .unit("web@.service", "[Service]\nExecStart=/bin/web\nRestart=always\n[X-Fleet]\nConflicts=web@*")
  .at("5s", "start web@{1..2}.service")
  .at("30s", "reboot host-1");

test("users are served", () =>
  web
    .always("a server runs", (now) => now.running("web@*").length > 0, { within: "30s" })
    .never("two on one host", (now) => {
      const hosts = now.running("web@*");
      return new Set(hosts).size < hosts.length;
    })
    .sometimes("one is missing", (now) => now.seconds > 20 && now.running("web@*").length === 1)
    .eventually("both run", (now) => now.running("web@*").length === 2)
    .check({ seeds: 3 }));
