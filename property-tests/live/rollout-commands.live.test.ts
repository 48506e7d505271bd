import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { labDown, labOstree, labOstreeRelease, labUp } from "../lab/index.js";
import { whyNot } from "./needs.js";
import { RolloutLab, settings } from "./rollout-lab.js";

/** It takes about a minute, and needs ostree. */
const isSkipped = process.env.ORRERY_ROLLOUT_ALL !== "1" || whyNot("lab") !== null;

describe.skipIf(isSkipped)("three hosts with ostree and the policy of the manual", () => {
  let lab: RolloutLab;

  beforeAll(async () => {
    await labDown(settings);
    lab = new RolloutLab(await labUp(settings, 3, console.log, { etcd: true }));
    await labOstree(settings, lab.hosts);
    const manual = readFileSync(
      new URL("../../docs/reference/real-hosts.md", import.meta.url),
      "utf8",
    );
    const policy = /```yaml\n(.*?)```/s.exec(manual)?.[1] ?? "";
    writeFileSync(lab.path("policy.yaml"), `soak: 0s\n${policy}`);
  });

  afterAll(async () => {
    await labDown(settings);
    rmSync(lab.folder, { recursive: true, force: true });
  });

  async function apply(...words: readonly string[]) {
    await lab.settled();
    const boots = lab.countBoots();
    const flags = ["--apply", "--out", lab.path("log"), "--rehearse-for", "1ms"];
    const { outcome } = await lab.rollout(...flags, ...words).finish();
    const versions = (await lab.settled()).map(({ version }) => version).join();
    return { outcome, versions, boots: boots().sort().join() };
  }

  test("a release that fails a gate is taken back on the first host", async () => {
    labOstreeRelease(settings, lab.hosts, "2", "sick");
    expect(await apply("--to", "2")).toEqual({
      outcome: "halted",
      versions: "1,1,1",
      boots: "0,0,2",
    });
  });

  test("a good release is installed, and --back takes it back", async () => {
    labOstreeRelease(settings, lab.hosts, "3");
    expect(await apply("--to", "3")).toEqual({
      outcome: "done",
      versions: "3,3,3",
      boots: "1,1,1",
    });
    expect(await apply("--back")).toEqual({ outcome: "done", versions: "1,1,1", boots: "1,1,1" });
  });
});
