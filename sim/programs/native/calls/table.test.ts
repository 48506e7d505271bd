import { expect, test } from "vitest";
import { CPUS } from "../cpu/index.js";
import { PASSED_CALLS } from "../trace/filter.js";
import { CALLS_BY_SUBJECT } from "./table.js";

const listed = (names: readonly string[]) => names.map((name) => `\`${name}\``).join(" ");

test("each row names a call of Linux once", () => {
  const names = [...PASSED_CALLS, ...Object.values(CALLS_BY_SUBJECT).flatMap(Object.keys)];
  const known = new Set(Object.values(CPUS).flatMap(({ abi }) => [...abi.calls.values()]));
  expect(names.filter((name) => !known.has(name))).toEqual([]);
  expect(new Set(names).size).toBe(names.length);
});

test("the manual lists the calls that differ from Linux; --update writes it", async () => {
  const sections = Object.entries(CALLS_BY_SUBJECT).map(([subject, calls]) => {
    const differing = Object.entries(calls).filter(([, { support }]) => support !== "full");
    const lines = [...Map.groupBy(differing, ([, { note }]) => note)].map(
      ([note, alike]) => `- ${listed(alike.map(([name]) => name))}: ${note}.`,
    );
    return `## ${subject.charAt(0).toUpperCase()}${subject.slice(1)}\n\n${lines.join("\n")}`;
  });
  await expect(`# System calls

Orrery answers the system calls of [native programs](programs.md#native-programs). This page is written from the tables that serve them, and lists the calls that differ from Linux. A *milder* difference can hide a bug, and a *harsher* one can show a failure that Linux would not have. A *line* is the processes of one command or container.

A call that is not served fails with ENOSYS, and an unknown flag with EINVAL. Both give a warning. \`/dev\`, \`/proc\` and \`/sys\` have only the files that common programs read.

${sections.join("\n\n")}
`).toMatchFileSnapshot("../../../../docs/reference/system-calls.md");
});
