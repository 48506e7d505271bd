import { afterAll, describe, expect, test, vi } from "vitest";
import { orrery, scratch } from "../../bin/testing/program.js";
import { whyNot } from "../../property-tests/live/needs.js";
import { drawFaultPlan } from "../../sim/faults/index.js";
import { buildImage, layerOfMachine } from "../../sim/images/testing.js";
import { loadPlugins, Simulation } from "../../sim/index.js";
import { cluster } from "../cluster/index.js";

const { at, file } = scratch();

file(".env", "PIN=s3cr3t\n");
file("app.env", "node.url=db://$PIN@db\n");

describe.skipIf(whyNot("cc"))("a Compose file", () => {
  afterAll(() => void vi.unstubAllEnvs());

  test("orders only the first start, records health, and keeps secrets", async () => {
    vi.stubEnv("XDG_CACHE_HOME", at("cache"));
    const own = {
      "/bin/sh": { link: "/usr/bin/dash" },
      "/etc/nsswitch.conf": "hosts: files dns\n",
    };
    await buildImage(at("app.tar"), {
      layers: [layerOfMachine("dash", "sleep", "getent", "printenv"), own],
      settings: { Entrypoint: ["sh", "-c"] },
    });
    const path = file(
      "compose.yaml",
      `services:
  my_db:
    image: app
    command: ["sleep 7; echo $PIN >/up; sleep 9; >/slow; sleep 999"]
    healthcheck: { test: "test -e /slow && sleep 5; read a </up && test $$a = $PIN", interval: 2s, timeout: 1s, retries: 2, start_period: 9s }
  job: { image: app, entrypoint: printenv node.url, env_file: app.env, depends_on: { my_db: { condition: service_healthy } } }
  web:
    image: app
    hostname: front
    command: ["echo $$HOSTNAME $$(getent hosts my_db); sleep 999"]
    depends_on: { job: { condition: service_completed_successfully } }`,
    );
    const plan = ["job", "web"].map((host, id) => ({
      id,
      host,
      kind: "crash",
      at: "35s",
      for: "1s",
    }));
    const { scenario } = cluster({ faults: { plan }, duration: "10s" }).compose(path, {
      images: { app: at("app.tar") },
    });
    expect((await loadPlugins(scenario)).ok).toBe(true);
    const lines: string[] = [];
    const simulation = new Simulation({
      scenario,
      seed: 1,
      plan: drawFaultPlan(scenario, 1),
      observer: {
        record({ kind, host, data }) {
          const { status = "", text = "" } = Object(data);
          if (/^program\.(?:health|printed)$/.test(kind))
            lines.push([host, status, text].filter(Boolean).join(" "));
        },
      },
    });
    simulation.advance(scenario.duration);
    expect(simulation.finish(false).violations).toEqual([]);
    expect(lines).toEqual([
      "my-db starting",
      "my-db healthy",
      `job \${ENVFILEX_node.url}`,
      "web front 10.0.2.1 my_db",
      "my-db unhealthy the test timed out",
      "web front 10.0.2.1 my_db",
    ]);
    expect(JSON.stringify(scenario)).not.toContain("s3cr3t");
    const { out } = await orrery(
      "run",
      "--faults",
      "none",
      "--compose",
      path,
      "--image",
      `app=${at("app.tar")}`,
      "--out",
      at("run.orlog"),
    );
    // A job that has completed is not down.
    expect(out).not.toContain("was down");
    expect(await orrery("verify", at("run.orlog"))).toMatchObject({ code: 0 });
  });
});
