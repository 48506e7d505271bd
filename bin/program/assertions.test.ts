import { expect, test } from "vitest";
import { scratch } from "../testing/program.js";
import { shellIn } from "../testing/shell.js";

const { folder, file } = scratch();

test("workers add up the assertions of their seeds, and a failure repeats without showing a secret", async () => {
  file(".env", `TOKEN='top"secret-value'`);
  file("Procfile", "app: node chance.mjs");
  file("alive.mjs", "export const always = { few: (now) => now.programs.length < 9 };");
  file(
    "chance.mjs",
    `import fs from "node:fs";
    const { TOKEN, FAILS, ANTITHESIS_SDK_LOCAL_OUTPUT: path } = process.env;
    const location = { file: "app.mjs", begin_line: 7 };
    const report = (display_type, message, more) =>
      fs.appendFileSync(path, JSON.stringify({ antithesis_assert: { display_type, message, hit: true, location, ...more } }));
    report("Sometimes", "heads", { condition: Math.random() < 0.5 });
    report("Sometimes", "never " + TOKEN);
    report("Always", "holds", { condition: !FAILS, details: { text: "x".repeat(190) + TOKEN } });
    setInterval(() => {}, 1000);`,
  );
  const command = "orrery check --procfile Procfile --properties alive.mjs --seeds 20 --workers 2";
  const passed = await shellIn(folder, `${command} --json`);
  expect(passed.code, passed.err).toBe(0);
  expect(passed.out).not.toContain("secret-value");
  const { warnings, tested } = JSON.parse(passed.out);
  expect(warnings.join()).toMatch(
    /"never \$\{DOTENV_TOKEN\}" at app.mjs:7 was never true in any of 20/,
  );
  const [heads] = tested.assertions;
  expect(heads).toMatchObject({ message: "heads", reached: 20 });
  expect(heads.satisfied).toBeGreaterThan(0);
  expect(heads.satisfied).toBeLessThan(20);

  const failed = await shellIn(folder, `${command} --env FAILS=1`);
  const again = await shellIn(folder, /reproduce:\n(.*)/.exec(failed.out)?.[1] ?? "");
  for (const { code, out, err } of [failed, again]) {
    expect(code).toBe(1);
    expect(out).toContain('Always "holds" failed on app at app.mjs:7');
    expect(out + err).not.toContain("xtop");
  }
});
