// Runs the commands of the README's table and of the tutorials as they are printed, in a folder where the package is installed.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { delimiter, resolve } from "node:path";

const env = { ...process.env, PATH: resolve("node_modules/.bin") + delimiter + process.env.PATH };
const page = (path) => readFileSync(`node_modules/orrery/${path}`, "utf8");

/** Runs a command line. A server is stopped when its page has loaded. */
async function run(line, cwd) {
  const child = spawn("sh", ["-c", `exec ${line} 2>&1`], {
    cwd,
    env,
    stdio: ["ignore", "pipe", "inherit"],
    timeout: 600_000,
  });
  let [text, visit] = ["", null];
  child.stdout.setEncoding("utf8").on("data", (more) => {
    text += more;
    const url =
      /^orrery (update-service|serve)/.test(line) && /http:\/\/127\.0\.0\.1:\d+/.exec(text);
    if (url) visit ??= fetch(url[0]).finally(() => child.kill());
  });
  const [code] = await once(child, "close");
  // Node also exits with 1 after a crash.
  const works = (code === 0 || code === 1) && text !== "" && !/^Node\.js v/m.test(text);
  return { text, works: works && (await visit)?.ok !== false };
}

function report(line, isRight, text) {
  console.log(isRight ? `ok  ${line}` : `WRONG  ${line}\n${text}`);
  if (!isRight) process.exitCode = 1;
}

const rows = [...page("README.md").matchAll(/^\| \*\*[^|]*\| `(orrery [^`]+)`/gm)];
report(`the README has ${rows.length} jobs`, rows.length > 0, "");
for (const [, line] of rows) {
  const { text, works } = await run(line);
  report(line, works, text);
}

/** Whether the output has all that the page shows, in this order. */
function shows(output, shown) {
  const parts = shown.split(/…|\n/).map((part) => part.trim());
  let at = 0;
  return parts.every((part) => {
    at = output.indexOf(part, at);
    return at >= 0;
  });
}

for (const name of ["test", "outage", "plan", "rollout", "write-a-scenario"]) {
  mkdirSync(name);
  const blocks = page(`docs/tutorials/${name}.md`).matchAll(
    /(?:(Save it as|Append this to) `(.+)`:\n\n```\w+|```console)\n([\s\S]*?)```/g,
  );
  for (const [, verb, file, block] of blocks) {
    const flag = verb === "Append this to" ? "a" : "w";
    if (file !== undefined) writeFileSync(`${name}/${file}`, block, { flag });
    for (const step of file === undefined ? block.split(/^\$ /m).slice(1) : []) {
      const [line, ...shown] = step.split("\n");
      const { text, works } = await run(line, name);
      report(line, works && shows(text, shown.join("\n")), text);
    }
  }
}
