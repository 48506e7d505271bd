// Runs inside the guest. Most checks share this one process, because the start of Node is most of their cost.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { chmodSync, mkdtempSync, readdirSync, writeFileSync } from "node:fs";
import { cluster } from "/orrery/dist/check/cluster/index.js";
import { createSimulation, loadPlugins, NO_FAULTS } from "/orrery/dist/sim/index.js";

const NOBODY = { uid: 65_534, gid: 65_534 };
const REFUSAL = /^Orrery returned an error .*\n/gm;

function newFolder(procfile = "") {
  const folder = mkdtempSync("/tmp/work-");
  chmodSync(folder, 0o777);
  writeFileSync(`${folder}/Procfile`, procfile);
  return folder;
}

/** Runs a command in the simulation until it ends. */
async function simulate(command, changes = {}) {
  const procfile = `${newFolder(`app: ${command}`)}/Procfile`;
  const made = cluster({ faults: "none" }).procfile(procfile).scenario;
  const scenario = { ...made, ...changes };
  const loaded = await loadPlugins(scenario);
  assert.ok(loaded.ok, JSON.stringify(loaded.diagnostics));
  const run = { printed: "", spun: [], ending: null };
  const record = ({ kind, data }) => {
    if (run.ending !== null) return;
    if (kind === "program.printed") run.printed += `${data.text}\n`;
    if (kind === "program.spun") run.spun.push(data.place);
    if (kind === "program.ended") run.ending = data;
  };
  const simulation = createSimulation({ scenario, seed: 1, plan: NO_FAULTS }, { record });
  while (run.ending === null && simulation.advance(simulation.at + 500_000));
  return run;
}

/** Returns what a command has printed, which must be the same in two runs. */
async function twice(command) {
  const [first, second] = [await simulate(command), await simulate(command)];
  assert.equal(first.ending?.code, 0, JSON.stringify(first));
  assert.equal(second.printed, first.printed);
  return first.printed;
}

async function compare(program) {
  const real = execFileSync("sh", ["-c", 'ulimit -c 0; exec "$0"', program], {
    ...NOBODY,
    cwd: newFolder(),
    encoding: "utf8",
  });
  assert.ok(real.split("\n").length > 15, real);
  const { printed, ending } = await simulate(program);
  const compared = program.endsWith("/arguments") ? printed.replace(REFUSAL, "") : printed;
  assert.deepEqual(compared.split("\n"), real.split("\n"));
  assert.equal(ending?.code, 0);
}

/** Redis with `everysec` confirms writes that it has not synced. */
function loseWriteOfRedis() {
  const cwd = newFolder('db: redis-server --appendonly yes --appendfsync everysec --save ""');
  const words = [
    ...["/orrery/dist/bin/orrery.js", "run", "--procfile", "Procfile", "--ports", "6379"],
    ...["--write", "SET {key} {value}", "--read", "GET {key}", "--seed", "1"],
    ...["--date", "2027-01-01"],
    ...["--fault-plan", "[{ kind: crash, host: db, at: 10500ms, for: 2s, lose_all: true }]"],
  ];
  const hashes = [1, 2].map(() => {
    const { status, stdout, stderr } = spawnSync("node", words, { cwd, encoding: "utf8" });
    console.log(stdout + stderr.replace(/^ *\d+ %.*\n/gm, ""));
    assert.equal(status, 1);
    assert.match(stdout, /was lost\n.*had not synced its write .* at flushAppendOnlyFile/);
    assert.match(stdout + stderr, /arm64 is experimental/);
    return /log hash +(\w+)/.exec(stdout)[1];
  });
  assert.equal(hashes[1], hashes[0]);
}

const CHECKS = {
  ...Object.fromEntries(
    readdirSync("/tests/compared").map((name) => [name, () => compare(`/tests/compared/${name}`)]),
  ),
  async chance() {
    const lines = (await twice("/tests/chance")).trim().split("\n");
    assert.equal(lines.length, 2);
    for (const line of lines)
      assert.match(
        line,
        /at 1000000000 Hz, readings [12] us apart, return address \w{12}, .* features 0$/,
      );
  },
  async spins() {
    const { spun } = await simulate("/tests/spins");
    assert.equal(spun.length, 1);
    const plain = `spins@${execFileSync("/tests/spins", ["where"])}`;
    const { printed } = await simulate("/tests/spins", { spins: [...spun, plain] });
    assert.equal(printed, "both loops have ended\n");
  },
  async stack() {
    assert.match(await twice("/tests/stack"), /chroot at stack\.c:6$/m);
  },
  async python() {
    assert.match(
      await twice("python3 /tests/stack.py"),
      /chroot at \S*stack\.py:9\nhash -?\d+ at /,
    );
  },
  async go() {
    assert.match(
      await twice("/tests/server"),
      /^(?:drew \d+ at \d+\n){3}.*chroot at server\.go:28\n$/,
    );
  },
  async addresses() {
    assert.match(await twice("/tests/addresses word"), /^handler: returns to 0x.*\[stack\]$/ms);
  },
  /** As in a container on Apple silicon, where ASLR stays on. */
  confined() {
    const checks = ["addresses", "signals", "python", "go"];
    const { status, stdout } = spawnSync("/tests/confine", ["node", process.argv[1], ...checks], {
      encoding: "utf8",
    });
    assert.equal(status, 0, stdout);
  },
  redis: loseWriteOfRedis,
};

const wanted = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(CHECKS);
let failed = 0;
for (const name of wanted) {
  try {
    assert.ok(name in CHECKS, `the checks are ${Object.keys(CHECKS).join(", ")}`);
    await CHECKS[name]();
    console.log(`ok ${name}`);
  } catch (error) {
    failed++;
    console.log(`FAILED ${name}: ${error.message}`);
  }
}
console.log(`${wanted.length - failed} passed, ${failed} failed`);
process.exit();
