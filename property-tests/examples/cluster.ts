import test from "node:test";
import { cluster } from "../../check/index.js";

const web = cluster({ hosts: 3 })
  .unit("web.service", "[Service]\nExecStart=/bin/web")
  .at("10s", "start web.service");

test("web runs once", () =>
  web
    .always("one copy", (now) => now.running("web.service").length <= 1)
    .sometimes("it runs", (now) => now.running("web.service").length === 1)
    .check({ seeds: 100 }));
