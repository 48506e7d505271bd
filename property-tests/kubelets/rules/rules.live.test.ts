import { readFileSync } from "node:fs";
import { afterAll, expect, test, vi } from "vitest";
import { PROGRAM, scratch } from "../../../bin/testing/program.js";
import { buildImage, layerOfMachine } from "../../../sim/images/testing.js";
import { whyNot } from "../../live/needs.js";
import { observeSimulated } from "./simulated.js";
import { differences, type Timelines, timelinesOf } from "./timeline.js";

const { folder, at } = scratch();
const real: Timelines = JSON.parse(
  readFileSync(new URL("recording.json", import.meta.url), "utf8"),
);

afterAll(() => void vi.unstubAllEnvs());

test.skipIf(whyNot("busybox"))(
  "simulated containers start, are probed and stop as those of real kubelets did",
  async () => {
    vi.stubEnv("XDG_CACHE_HOME", at("cache"));
    const applet = { link: "/bin/busybox" };
    await buildImage(at("box.tar"), {
      layers: [layerOfMachine("/bin/busybox"), { "/bin/sh": applet, "/bin/sleep": applet }],
    });
    const seen = observeSimulated({ program: PROGRAM, image: at("box.tar"), folder, seed: 1 });
    expect(differences(real, timelinesOf(seen))).toEqual([]);
  },
);
