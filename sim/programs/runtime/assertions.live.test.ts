import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { scratch } from "../../../bin/testing/program.js";
import { shellIn } from "../../../bin/testing/shell.js";
import { cluster } from "../../../check/cluster/index.js";
import { whyNot } from "../../../property-tests/live/needs.js";
import { buildImage, layerOfMachine } from "../../images/testing.js";
import { compile } from "../native/testing/run.js";

const { folder, at, file } = scratch();

const FAILURE = 'Always "holds" failed on ';

describe.skipIf(whyNot("cc"))("a false Always fails the run", () => {
  afterAll(() => void vi.unstubAllEnvs());
  beforeAll(async () => {
    vi.stubEnv("XDG_CACHE_HOME", at("cache"));
    const own = { "/usr/bin/asserts": { content: readFileSync(compile("asserts", folder)) } };
    await buildImage(at("box.tar"), { layers: [layerOfMachine("sh", "sleep"), own], name: "box" });
    file("alive.mjs", "export const always = { few: (now) => now.programs.length < 9 };");
  });

  const run = (input: string) =>
    shellIn(folder, `orrery run ${input} --properties alive.mjs --seed 1 2>&1`);

  test("of a child whose output goes elsewhere, on a broken disk", async () => {
    file("app.sh", "while echo >data; do sleep 1; done; ./asserts >/dev/null 2>&1; sleep 99");
    file("Procfile", "app: sh app.sh");
    const faults = { plan: [{ kind: "disk-error", host: "app", at: "5s", for: "20s" }] };
    const checked = cluster({ faults }).procfile(at("Procfile")).check({ seeds: 2 });
    await expect(checked).rejects.toThrow(FAILURE);
  });

  test("of a script that appends to the folder in pieces", async () => {
    file(
      "app.sh",
      `set -e; cd $ANTITHESIS_OUTPUT_DIR; mkdir -p $PWD; touch sdk.jsonl; echo started >>other.log
      printf '{"antithesis_assert": {"hit": true, "condition": false,' >>sdk.jsonl
      echo '"display_type": "Always", "message": "holds"}}' | cat >>sdk.jsonl; sleep 99`,
    );
    file("Procfile", "app: sh app.sh");
    expect((await run("--procfile Procfile --faults none")).out).toContain(FAILURE);
  });

  test("of a container that is not root", async () => {
    const app = {
      image: "box",
      user: "77",
      command: ["sh", "-c", "asserts; sleep 99"],
    };
    file("compose.yaml", JSON.stringify({ services: { app } }));
    const { out } = await run("--compose compose.yaml --image box=box.tar --faults none");
    expect(out).toContain(FAILURE);
  });

  test("of a pod with a read-only root", async () => {
    const securityContext = { readOnlyRootFilesystem: true };
    const containers = [
      { name: "app", image: "box", command: ["sh", "-c", "asserts; sleep 99"], securityContext },
    ];
    const template = { metadata: { labels: { app: "app" } }, spec: { containers } };
    const app = {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata: { name: "app" },
      spec: { template },
    };
    const spec = { selector: { app: "app" }, ports: [{ port: 80 }] };
    const service = { apiVersion: "v1", kind: "Service", metadata: { name: "app" }, spec };
    file("app.yaml", `${JSON.stringify(app)}\n---\n${JSON.stringify(service)}`);
    const { out } = await run("--manifests app.yaml --image box=box.tar --read 'GET /'");
    expect(out).toContain(FAILURE);
  });
});

test.skipIf(whyNot("go"))("a false Always of Go in WebAssembly fails", async () => {
  const program = fileURLToPath(new URL("../go/testing/asserts", import.meta.url));
  const checked = cluster({ etcd: false, faults: "none", duration: "10s" })
    .program("app.service", program, { copies: 1 })
    .check({ seed: 1 });
  await expect(checked).rejects.toThrow(FAILURE);
});
