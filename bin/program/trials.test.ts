import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { scratch } from "../testing/program.js";
import { shellIn, warmShellIn } from "../testing/shell.js";

const { folder, at } = scratch();
const LEDGER = new URL("../../check/client/testing/ledger.mjs", import.meta.url);
const TRANSFER = "--step 'POST /transfers/{key}' --view 'GET /accounts/{key}'";
const NOTE = "--step 'POST /notes {value}' --view 'GET /notes'";
const POST = "--step 'POST /posts {value}' --view 'GET /posts/{id}'";
const PAGE =
  "--step 'PUT /pages/{key} {value}' --step 'PUT /pages/{key} {value}' --view 'GET /pages/{key}'";
const MAIL = "--step 'POST /mails/{key} {value}' --view 'GET /mails/{key}'";
const FILE = "--step 'POST /files/{key} {value}' --view 'GET /files/{key}'";

function orrery(command: string, words: string) {
  cpSync(LEDGER, at("ledger.mjs"));
  const third = words.includes("/mails") ? ["worker"] : words.includes("/calls") ? ["other"] : [];
  const names = ["web", "db", ...third];
  writeFileSync(at("Procfile"), names.map((name) => `${name}: node ledger.mjs\n`).join(""));
  return warmShellIn(folder, `orrery ${command} --procfile Procfile --ports 5000 ${words}`);
}

const check = (words: string) => orrery("check --workers 1", words);

function repeat(out: string, shell = warmShellIn) {
  const [, words = ""] = /^reproduce:\n.*? (run .*)/m.exec(out) ?? [];
  return shell(folder, `orrery ${words} -q`);
}

test.each([TRANSFER, NOTE, POST, PAGE, MAIL, FILE])(
  "a correct application passes %s",
  async (words) => {
    const { code, out } = await check(words);
    expect([code, out]).toEqual([
      0,
      expect.stringMatching(/^Passed. No trial failed: .* \d+ faults and races at \d/),
    ]);
    expect(out).not.toMatch(/^warning/m);
  },
);

test.each([
  [
    "loses-update",
    TRANSFER,
    /^Failed: two overlapping .*\nweb was delayed .*balance \(savings\): 5; without the fault: 10/s,
  ],
  [
    "splits",
    TRANSFER,
    /left half done.*\nweb lost its connection after db had executed "INCRBY a:\w+ -5" \(ledger.mjs:\d+/,
  ],
  [
    "retries",
    NOTE,
    /^Failed: "POST \/notes" was confirmed, but took effect twice.*total: changed by \+2; without the fault: changed by \+1/s,
  ],
  [
    "leaks",
    NOTE,
    /^Failed: the service does not recover: a new "POST \/notes" fails\nweb lost its connection/,
  ],
  ["sends-twice", MAIL, /took effect twice\nworker lost its connection .* "RPUSH sent:/],
  ["two-files", FILE, /left half done.*\nweb was killed just before "rename .*ledger.mjs:\d+/],
  [
    "migrates",
    NOTE,
    /first start, after db had executed "SADD tables notes".*exists already.*--trial start:1$/ms,
  ],
  [
    "no-timeout",
    "--step 'POST /calls {value}' --view 'GET /notes'",
    /\nweb got no reply after other had executed "POST \/"/,
  ],
  ["breaks-list", `${POST} --view 'GET /posts'`, /GET \/posts got "500 \{\}"/],
])("the mistake %s is found, and its reproduction tells the same", async (bug, words, pattern) => {
  const { code, out } = await check(`--env BUG=${bug} ${words}`);
  expect([code, out]).toEqual([1, expect.stringMatching(pattern)]);
  // One runs in a new process, to show that the warm one carries nothing over.
  const again = await repeat(out, bug === "leaks" ? shellIn : warmShellIn);
  expect(again.code).toBe(1);
  expect(again.out).toContain(out.slice("Failed: ".length, out.indexOf("\nreproduce:")).trim());
});

test("a field that differs by design is named with the option that helps", async () => {
  expect((await check(`--env BUG=counts ${NOTE}`)).out).toContain("add --ignore attempts\n");
  const { code, out } = await check(`--env BUG=counts ${NOTE} --ignore attempts`);
  expect([code, out]).toEqual([0, expect.stringContaining("they vary: notes.id, attempts")]);
});

test.each([
  [
    "caches",
    PAGE,
    /^warning: "PUT \/pages\/\{key\}" was confirmed, but shows no effect, for up to 1\d min/m,
  ],
  ["drops", NOTE, /^warning: a request under way is dropped at SIGTERM/m],
])("the design %s gets a warning, whose trial tells more", async (bug, words, pattern) => {
  const { code, out } = await check(`--env BUG=${bug} ${words}`);
  expect([code, out]).toEqual([0, expect.stringMatching(pattern)]);
  const [option] = /--trial \d+/.exec(out) ?? [];
  expect((await orrery("run -q", `--env BUG=${bug} ${words} ${option}`)).out).toMatch(
    /^In trial \d+:$/m,
  );
});

test.each([
  [
    "--step 'POST /notes {value}' --view 'GET /accounts/x'",
    'no view shows an effect of "POST /notes"',
  ],
  ["--step 'POST /memory {value}' --view 'GET /memory'", "nothing could be struck"],
  ["--step 'POST /nothing' --view 'GET /notes'", 'the step "POST /nothing" was not confirmed'],
  [`--env BUG=pages ${NOTE}`, "If a list has pages"],
  [`${NOTE} --trial 999`, "there are only"],
])("%s gets no verdict", async (words, reason) => {
  const { code, out } = await check(words);
  expect([code, out]).toEqual([3, expect.stringContaining(reason)]);
  expect(out).toContain("o verdict");
});

test.each([
  ["--step 'POST /notes'", "needs '--view <request>'"],
  ["--view 'GET /notes'", "needs '--step <request>'"],
  [`${NOTE} --trial first`, "such as 7"],
  [`${NOTE} --write 'PUT /{value}'`, "'--read <request>' needs a request"],
])("%s is refused", async (words, reason) => {
  expect(await check(words)).toMatchObject({ code: 2, err: expect.stringContaining(reason) });
});

test("a failed trial is in the JSON, the JUnit report, the log and the kept failures", async () => {
  const words = `--env BUG=retries ${NOTE} --failures kept`;
  const { trials, findings, log } = JSON.parse(
    (await check(`${words} --json --junit j.xml --out out`)).out,
  );
  expect(trials.failures).toEqual([findings[0].first.trial]);
  expect(readFileSync(at("j.xml"), "utf8")).toMatch(/<failure message=".*took effect twice/);
  expect((await warmShellIn(folder, `orrery explain ${log}`)).out).toMatch(
    /took\s+effect\s+twice.*RPUSH/s,
  );
  expect((await warmShellIn(folder, `orrery verify ${log}`)).code).toBe(0);
  expect((await check(words)).out).toMatch(/^Failed: "POST \/notes" was confirmed.*still fails/s);
});

test("the check of a folder fails for a view that breaks, and for a wrong state", async () => {
  const words = "--seeds 1 --write 'POST /posts {value}' --read 'GET /posts/{id}'";
  const broken = await orrery("check . -w 1", `--env BUG=breaks-list ${words}`);
  expect([broken.code, broken.out]).toEqual([1, expect.stringContaining('GET /posts got "500')]);
  expect((await repeat(broken.out)).code).toBe(1);
  const list = "--seeds 1 --write 'POST /mails/{key} {value}' --read 'GET /mails/{key}'";
  const twice = await orrery("check . -w 1", `--env BUG=sends-twice ${list}`);
  expect([twice.code, twice.out]).toEqual([
    1,
    expect.stringMatching(/^Failed: .* took effect twice/),
  ]);
});
