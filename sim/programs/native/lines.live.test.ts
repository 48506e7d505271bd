import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmdirSync,
} from "node:fs";
import { beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { orrery, PROGRAM, scratch } from "../../../bin/testing/program.js";
import { cluster } from "../../../check/cluster/index.js";
import { whyNot } from "../../../property-tests/live/needs.js";
import { compile, runLine } from "./testing/run.js";

const { folder, at, file } = scratch();

/** The real processes of this test's program. */
const survivors = () =>
  readdirSync("/proc").filter((pid) => {
    try {
      return readlinkSync(`/proc/${pid}/exe`) === at("unruly");
    } catch {
      return false;
    }
  });

const check = (mode: string) =>
  cluster({ etcd: false })
    .program("app.service", at("unruly"), { copies: 1, args: [mode] })
    .check({ seeds: 1 });

describe.skipIf(whyNot("cc"))("a native line", () => {
  beforeAll(() => void compile("unruly", folder));

  test.each([
    ["allocates", /limit of 4 GB of memory/],
    ["forks", /limit of 256 processes/],
    ["spins", /limit of 10 s of CPU time without a system call/],
    ["grows", /limit of 2 GB of data in files/],
  ])("that %s without end is stopped, and the limit is named", async (mode, limit) => {
    expect((await runLine(folder, `./unruly ${mode}`)).violations).toEqual([
      expect.stringMatching(limit),
    ]);
    expect(survivors()).toEqual([]);
  });

  test("beyond a limit gets no verdict and no blame", async () => {
    const { out } = await orrery("check", "--program", at("unruly"), "--arg", "forks", "--no-etcd");
    expect(out).toMatch(/Could not tell.*limit of 256 processes/s);
    expect(out).not.toContain("reproduce");
  });

  test("that spins until another thread acts is checked again with a breakpoint", async () => {
    const { out } = await orrery(
      "check",
      "--program",
      at("unruly"),
      "--arg",
      "spins",
      "--no-etcd",
      "--seeds",
      "2",
    );
    expect(out).toMatch(/2 seeds checked, 0 failed.*--spin-at '?unruly@0x/s);
  });

  test("may have more loops with pause than the CPU has breakpoints, and gets a trap in each copy", async () => {
    const words = ["--arg", "pauses", "--copies", "1", "--no-etcd", "--faults", "none"];
    const { code, err } = await orrery("run", "--program", at("unruly"), ...words);
    expect([code, err.match(/--spin-at/g)?.length]).toEqual([0, 7]);
  });

  test("leaves no process if Orrery is killed", async () => {
    const child = spawn(
      PROGRAM[0],
      [PROGRAM[1], "run", "--procfile", file("Spinning", "app: ./unruly spins")],
      { stdio: "ignore" },
    );
    await vi.waitUntil(() => survivors().length > 0, 60_000);
    child.kill("SIGKILL");
    await once(child, "exit");
    await vi.waitFor(() => expect(survivors()).toEqual([]), 10_000);
  });

  test("changes no real file, also through a link or /proc", async () => {
    mkdirSync(at("inner"));
    file("precious", "old\n");
    const script = `echo a >../precious; ln -s ../precious l; echo b >>l; echo c >>/proc/self/root${at("precious")}; cat l; rm ../precious`;
    expect((await runLine(at("inner"), `sh -c '${script}'`)).lives[0]?.printed).toBe("a\nb\nc\n");
    expect(readFileSync(at("precious"), "utf8")).toBe("old\n");
    expect(readdirSync(at("inner"))).toEqual(["Procfile"]);
  });

  test.each([
    ["./unruly mounts", /does not simulate: the system call mount.*not implemented/s],
    ["getent ahostsv4 db.example", /does not simulate: the host name db.example/],
    ["sh -c 'sleep 99 &'", /goes into the background/],
  ])("%s is told what is not simulated", async (command, warning) => {
    expect((await runLine(folder, command)).lives[0]?.printed).toMatch(warning);
  });

  test("that cannot start is executed three times, and then only seldom", async () => {
    const { lives } = await runLine(folder, "sh -c 'echo >>starts; wc -l <starts; exit 3'", {
      lives: 17,
    });
    expect(lives.map(({ printed }) => printed.trim()).join("")).toBe("12333333333333344");
    expect(lives.at(-1)?.ending).toMatchObject({ code: 3 });
  });

  test("does not list what others have in a shared folder", async () => {
    const foreign = mkdtempSync("/var/tmp/orrery-");
    onTestFinished(() => rmdirSync(foreign));
    const { lives } = await runLine(folder, "sh -c ': >/var/tmp/own; ls /var/tmp'");
    expect(lives[0]?.printed).toBe("own\n");
  });

  test("is not slowed down like a busy loop while it reads much", async () => {
    expect((await runLine(folder, "./unruly reads")).lives[0]?.printed).toMatch(/= 1\n$/);
  });

  test("can flush at a stop, even behind a shell that ends at once", async () => {
    file("child.sh", "trap 'sleep 1; echo flushed; exit' TERM; sleep 99 & wait");
    const faults = [
      { at: "5s", for: "5s", kind: "stop-unit", host: "app", unit: "server.service" },
    ];
    expect((await runLine(folder, "sh -c 'sh child.sh; true'", { faults })).lives[0]?.printed).toBe(
      "flushed\n",
    );
  });

  test.each([
    ["", []],
    ["SYNC=1", ["sync"]],
  ])("keeps what Linux keeps at a power loss, and can lose the rest %s", async (variable, more) => {
    compile("durable", folder);
    const faults = [{ at: "45s", for: "1s", kind: "crash", host: "app" }];
    const kept: string[][] = [];
    for (let seed = 1; seed <= 12; seed++) {
      const { lives } = await runLine(folder, `${variable} ./durable`, { seed, faults, lives: 2 });
      kept.push(lives[1]?.printed.trim().split("\n") ?? []);
    }
    const always = kept[0]?.filter((way) => kept.every((each) => each.includes(way)));
    expect(always).toEqual(["old-store", ...more, "dsync", "rwf-dsync", "mprotect", "mremap"]);
  });

  test.skipIf(whyNot("c++"))(
    "draws from std::random_device by the seed, as MongoDB does at its start",
    async () => {
      const source =
        '#include <cstdio>\n#include <random>\nint main() { printf("%u\\n", std::random_device()()); }';
      execFileSync("c++", ["-o", at("device"), file("device.cc", source)]);
      const drawn = async (seed: number) =>
        (await runLine(folder, "./device", { seed })).lives[0]?.printed;
      const first = await drawn(1);
      expect(await drawn(1)).toBe(first);
      expect(await drawn(2)).not.toBe(first);
    },
  );

  test("that does not repeat is found by its calls alone", async () => {
    await expect(check("draws")).rejects.toThrow(
      /not deterministic.*first in this system call.*write/s,
    );
  });
});
