import { expect, test } from "vitest";
import { wholeProgram } from "../commands/program.js";
import { orrery } from "../testing/program.js";

test.each(["", "check", "run", "rollout", "serve"])(
  "orrery %s -h fits on a screen, and names only options that --help has",
  async (name) => {
    const words = name === "" ? [] : [name];
    const { code, out } = await orrery(...words, "-h");
    const lines = out.trimEnd().split("\n");
    expect(code).toBe(0);
    expect(lines.length).toBeLessThanOrEqual(40);
    expect(lines.filter((line) => line.length > 80)).toEqual([]);
    expect(out).toContain(`'${["orrery", ...words].join(" ")} --help' lists all`);

    const program = await wholeProgram();
    const command = program.commands.find((each) => each.name() === name) ?? program;
    const visible = command.createHelp().visibleOptions(command);
    const rowsOf = (help: string) => help.match(/(?<=^ {2})-.*?(?= {2})/gm) ?? [];
    const nameOf = (flags: string) => flags.replace(/ <.*/, "");
    expect(visible.map(({ flags }) => nameOf(flags))).toEqual(
      expect.arrayContaining(rowsOf(out).map(nameOf)),
    );
    const whole = await orrery(...words, "--help");
    expect(rowsOf(whole.out)).toEqual(expect.arrayContaining(visible.map(({ flags }) => flags)));
  },
);

test("-h lists the common commands, and --help all", async () => {
  const commandsIn = async (flag: string) =>
    (await orrery(flag)).out.match(/(?<=^ {2})[a-z-]+(?= {2})/gm);
  expect((await commandsIn("-h"))?.join(" ")).toBe(
    "init check record run serve explain replay report plan status rollout update-service samples",
  );
  const all = (await wholeProgram()).commands.map((command) => command.name());
  expect(await commandsIn("--help")).toEqual([...all, "help"]);
});

test("a bare orrery prints the short help as an error", async () => {
  const { out } = await orrery("-h");
  expect(await orrery()).toMatchObject({ code: 2, out: "", err: out });
});

test.each([
  ["run", ["--audit-at"]],
  ["check", []],
])("%s --help ends with the options that reports print", async (name, own) => {
  const { out } = await orrery(name, "--help");
  const last = out.split("\n\n").findLast((block) => /^ {2}-.* <\w+> {2}/m.test(block)) ?? "";
  expect(last).toMatch(/^To repeat a run/);
  expect(last.match(/(?<=^ {2})--[\w-]+/gm)).toEqual([
    ...own,
    ...["--rules", "--date", "--max-writes", "--trial", "--spin-at"],
  ]);
});
