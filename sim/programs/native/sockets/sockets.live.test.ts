import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { scratch } from "../../../../bin/testing/program.js";
import { cluster } from "../../../../check/cluster/index.js";
import { whyNot } from "../../../../property-tests/live/needs.js";
import { withRulesAndDate } from "../../../scenario/index.js";
import { compile, runLine, runLives } from "../testing/run.js";

const { folder, at } = scratch();

const onLinux = (program: string): string =>
  execFileSync(program, { cwd: folder, encoding: "utf8", timeout: 60_000 });

/** The milliseconds after which each connection of `user-timeout.c` has timed out, by its name. */
function timeoutsIn(printed: string): Record<string, number> {
  const found = printed.matchAll(/^(\w+): Connection timed out after (\d+) ms$/gm);
  return Object.fromEntries([...found].map(([, name, ms]) => [name, Number(ms)]));
}

async function inPartition(program: string, timeoutMs: number) {
  writeFileSync(at("Procfile"), `db: ${program} 7000\napp: ${program} 7000 ${timeoutMs}`);
  const plan = [{ at: "10s", for: "20s", kind: "partition", isolate: ["db"] }];
  const { scenario } = cluster({ faults: { plan } }).procfile(at("Procfile"));
  const { lives } = await runLives(withRulesAndDate(scenario), 1, 2);
  expect(lives[1]?.ending).toMatchObject({ code: 0 });
  return timeoutsIn(lives[1]?.printed ?? "");
}

describe.skipIf(whyNot("cc"))("sockets", () => {
  test("have the buffers, states and errors of real Linux", async () => {
    const program = compile("connections", folder);
    const real = onLinux(program);
    expect(real).toContain("read(client, text, 1): Connection timed out");
    const [life] = (await runLine(folder, program)).lives;
    expect(life?.printed).toBe(real);
    expect(life?.ending).toMatchObject({ code: 0 });
  });

  test("are in the tables of /proc/net as on real Linux", async () => {
    const program = compile("tables", folder);
    const real = onLinux(program);
    expect(real).toContain("tcp6 0000000000000000FFFF00000100007F:PORT");
    expect((await runLine(folder, program)).lives[0]?.printed).toBe(real);
  });

  test("give up a silent peer after TCP_USER_TIMEOUT, no later than real Linux", async () => {
    const program = compile("user-timeout", folder);
    const real = timeoutsIn(onLinux(program));
    const simulated = await inPartition(program, 1_200);
    expect(simulated).toEqual({ connect: 1_200, data: 1_404, keepalive: 2_000 });
    // A busy machine delays the real timers, so only their lower bound is certain.
    for (const [name, ms] of Object.entries(simulated))
      expect(real[name], name).toBeGreaterThan(ms - 50);
    expect(await inPartition(program, 0)).toEqual({});
  });
});

test.skipIf(whyNot("socket-tools"))("ss, netstat and lsof find the process of a port", async () => {
  const script = `${compile("listen", folder)} 0.0.0.0 7000 & sleep 1; echo pid $!
    ss -nlptH 'sport = :7000'; netstat -nlpt; lsof -nP -i :7000; kill $!; wait`;
  writeFileSync(at("look.sh"), script);
  const printed = (await runLine(folder, "sh look.sh")).lives[0]?.printed ?? "";
  const pid = /^pid (\d+)$/m.exec(printed)?.[1];
  expect(printed).toMatch(new RegExp(`:7000 .* users:\\(\\("listen",pid=${pid},`));
  expect(printed).toMatch(new RegExp(`:7000 .* LISTEN +${pid}/listen`));
  expect(printed).toMatch(new RegExp(`listen +${pid} .*:7000 \\(LISTEN\\)`));
  expect(printed).not.toMatch(/netlink|Orrery/);
});
