// Follows the README, Start and the guides as they are printed, in a folder where the package is installed.
//
// "Save it as `FILE`:" before a block writes that file, and "Append this to `FILE`:" extends it. Each command of a `console`
// block is run, and must print what the page shows. With ORRERY_REWRITE set, the pages get the outputs instead.
// Arguments choose pages by their names.
import { spawnSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, delimiter, join, resolve } from "node:path";

const ROOT = join(import.meta.dirname, "..");
const { ORRERY_REWRITE, ORRERY_ALL_EXAMPLES, ORRERY_OLD_GO } = process.env;
const PATH = resolve("node_modules/.bin") + delimiter + process.env.PATH;

/** Each version of Go gives other runs, so only the verdict of this page is compared. */
const GO = "docs/guides/go.md";
/** It needs an image, so check/manifests/guide.live.test.ts follows it. */
const PODS = "docs/guides/manifests.md";

/** The exit code and a phrase of each job in the README's table, by words of its command. */
const ANSWERS: readonly (readonly [words: string, code: number, phrase: RegExp])[] = [
  ["first-light", 0, /2 seeds checked, 0 failed/],
  ["replay", 0, /quorum/],
  ["plan capacity", 0, /yes, any one host can be lost/],
  ["plan rollout", 0, /2\.0\.0/],
  ["rollout --hosts", 0, /--apply/],
];

/** What differs between two executions: real durations, the day and a hash of it, the time of day, and the frames of a stack. */
const VARYING =
  /[\d.,]+(?= seeds\/s|ms\)$)|\w{8}(?=\.json)|(?<=duration_ms |--date |trials in )\S+|^\d\d:\d\d:\d\d |^ +at .*\)\n/gm;

const BLOCK =
  /(?:([Ss]ave it as|[Aa]ppend this to) `(.+)`:\n\n```\w+|```console)\n([\s\S]*?)^```$/gm;

interface Ended {
  readonly output: string;
  readonly errors: string;
  readonly code: number | null;
}

function run(line: string, cwd: string, path: string): Ended {
  const env = { ...process.env, PATH: path, NO_COLOR: "1" };
  const ended = spawnSync("sh", ["-c", line], { cwd, env, encoding: "utf8", timeout: 600_000 });
  const output = ended.stdout
    .replaceAll(resolve(cwd), "/project")
    .replaceAll(resolve(), "/project")
    .replace(/ +$/gm, "");
  return { output, errors: ended.stderr, code: ended.status };
}

let reportedAt = Date.now();

function report(line: string, isRight: boolean, evidence: string): void {
  const seconds = Math.round((Date.now() - reportedAt) / 1000);
  reportedAt = Date.now();
  console.log(isRight ? `ok  ${seconds} s  ${line}` : `WRONG  ${line}\n${evidence}`);
  if (!isRight) process.exitCode = 1;
}

/** `Passed`, `Failed`, `Could not tell`, or the mark of Node's test runner. */
const verdictOf = (output: string): string | undefined =>
  /^(?:orrery: passed .*\n)?(Passed|Failed|Could not tell|✔|✖)/.exec(output)?.[1];

type Comparison = (output: string, shown: string) => boolean;

const isEqual: Comparison = (output, shown) =>
  output.replace(VARYING, "") === shown.replace(VARYING, "");

/** The text around an example rests on its verdict, so that is never rewritten. */
const hasVerdict: Comparison = (output, shown) =>
  shown === "" || verdictOf(output) === verdictOf(shown);

/** Whether the output has all that is shown between `…`, in this order. The README shows a checkout, whose samples have shorter paths. */
const hasParts: Comparison = (output, shown) => {
  const text = output.replaceAll(" at orrery/samples/server/", " at ");
  let at = 0;
  return shown.split(/…|\n/).every((part) => {
    at = text.indexOf(part.trim(), at);
    return at >= 0;
  });
};

/** Returns the page with the outputs that its commands have printed. */
function follow(page: string, isRight: Comparison, path: string = PATH): string {
  const cwd = basename(page, ".md");
  rmSync(cwd, { recursive: true, force: true });
  mkdirSync(cwd);
  const text = readFileSync(join(ROOT, page), "utf8");
  return text.replace(BLOCK, (whole, verb?: string, file?: string, block = "") => {
    if (verb !== undefined && file !== undefined) {
      writeFileSync(join(cwd, file), block, { flag: verb.endsWith("to") ? "a" : "w" });
      return whole;
    }
    const steps = (block as string).split(/^\$ /m).slice(1);
    const printed = steps.map((step) => {
      const line = step.slice(0, step.indexOf("\n"));
      const shown = step.slice(line.length + 1);
      const { output, errors, code } = run(line, cwd, path);
      // Node also exits with 1 after a crash.
      const works = [0, 1, 3].includes(code ?? -1) && !/^Node\.js v/m.test(errors);
      const advice = `\`npm run docs:examples\` writes new outputs into ${page}, unless a verdict has changed`;
      report(line, works && isRight(output, shown), `${output}${errors}${advice}`);
      return works && hasVerdict(output, shown) && !isEqual(output, shown)
        ? `$ ${line}\n${output}`
        : `$ ${step}`;
    });
    return `\`\`\`console\n${printed.join("")}\`\`\``;
  });
}

function followReadme(): void {
  const readme = readFileSync(join(ROOT, "README.md"), "utf8");
  const lines = [...readme.matchAll(/^\| \*\*[^|]*\| `(orrery [^`]+)`/gm)];
  report(`the README has ${lines.length} jobs`, lines.length === ANSWERS.length, "");
  for (const [, line = ""] of lines) {
    const { output, errors, code } = run(line, ".", PATH);
    const [, wanted, phrase] = ANSWERS.find(([words]) => line.includes(words)) ?? [];
    const isRight = code === wanted && phrase?.test(output) === true;
    report(line, isRight, `${output}${errors}exit code ${code}`);
  }
  follow("README.md", hasParts);
}

const names = process.argv.slice(2);
const isChosen = (page: string): boolean =>
  names.length === 0 || names.includes(basename(page, ".md"));
const pages = ["docs/start", "docs/guides"]
  .flatMap((folder) => readdirSync(join(ROOT, folder)).map((name) => `${folder}/${name}`))
  .filter((page) => page !== PODS && isChosen(page));

if (isChosen("README.md")) followReadme();
for (const page of pages) {
  if (ORRERY_REWRITE === undefined) follow(page, page === GO ? hasVerdict : isEqual);
  else writeFileSync(join(ROOT, page), follow(page, hasVerdict));
}
if (ORRERY_ALL_EXAMPLES !== undefined) follow(GO, hasVerdict, ORRERY_OLD_GO + delimiter + PATH);
