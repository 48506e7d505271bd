import { statSync } from "node:fs";
import { expect, test } from "vitest";
import { inProcess } from "../../testing/in-process.js";
import { scratch } from "../../testing/program.js";

const { at, file } = scratch();

const crash = file(
  "billing-7.log",
  `2025-03-04T06:06:01+0100 billing-7 systemd[1]: Started shop.service.
2025-03-04T06:06:07+0100 billing-7 shop[7]: licence 17 has expired
2025-03-04T06:06:07+0100 billing-7 systemd[1]: shop.service: Failed with result 'exit-code'.
`,
);
const quiet = file("web-1.log", "2025-03-04T06:06:09+0100 web-1 cron[3]: tick\n");

test("an imported log is private, intact, and explains the same as its files", async () => {
  const out = at("x.orlog");
  expect((await inProcess("import", crash, quiet, "--out", out)).out).toContain(
    "2025-03-04 06:06:09",
  );
  expect(statSync(out).mode & 0o777).toBe(0o600);
  expect((await inProcess("verify", out)).out).toContain("intact; it was imported");
  const direct = await inProcess("explain", crash, quiet);
  expect(direct.out).toContain("shop.service");
  expect(await inProcess("explain", out)).toEqual(direct);
  expect((await inProcess("explain", crash, quiet, "host/web-1")).out).toContain("web-1");
  expect((await inProcess("explain", `${crash}@06:06:05`)).out).not.toMatch(/failed|expired/i);
  const { out: shown } = await inProcess("report", out, "--redact", "--markdown");
  expect(shown).toContain("host-1");
  expect(shown).not.toContain("billing");
});

test("a table of the user names a cause, and its mistakes have a place", async () => {
  const table = file(
    "mine.yaml",
    "shop:\n  - pattern: licence (?<id>\\d+) has expired\n    cause: licence\n    text: licence $id expired\n",
  );
  const { out } = await inProcess("explain", crash, "--messages", table, "--json");
  expect(JSON.parse(out)[0].rootCause).toMatchObject({ kind: "licence", evidence: [{ line: 2 }] });
  const wrong = file("wrong.yaml", "shop:\n  - contains: x\n    cuase: y\n");
  expect((await inProcess("explain", crash, "--messages", wrong)).err).toMatch(
    /wrong\.yaml:3:5.*Did you mean cause/,
  );
});

test("a file that is no log is refused with the command that collects one", async () => {
  const err = expect.stringMatching(/E_IMPORT_EMPTY.*journalctl -o json/);
  expect(await inProcess("explain", file("notes.txt", "Buy milk.\n"))).toMatchObject({
    code: 2,
    err,
  });
});
