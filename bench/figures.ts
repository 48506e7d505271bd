/** `npm run docs:figures` measures the commands, and writes their table into bench/README.md. It needs two minutes of an idle machine. */
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { machine } from "./report.js";

const page = new URL("README.md", import.meta.url);

const printed = execFileSync("npm", ["run", "--silent", "bench", "--", "commands"], {
  encoding: "utf8",
});
// `print` pads a label to 58 characters.
const rows = [
  ...printed.matchAll(/^ {2}(.{57}\S*(?: \S+)*?) +((?:\d+ \w+: )?[\d.]+ s\b.*)$/gm),
].map(([, label = "", figures = ""]) => {
  const [small, large = ""] = figures.split("; ");
  return `| \`${label.trim()}\` | ${small} | ${large} |`;
});
const table = [
  `On ${machine()}:`,
  "",
  "| command | small input | ten times that |",
  "|---|---|---|",
  ...rows,
];
writeFileSync(
  page,
  readFileSync(page, "utf8").replace(/^On .*:\n\n(?:\|.*\n)+/m, () => `${table.join("\n")}\n`),
);
