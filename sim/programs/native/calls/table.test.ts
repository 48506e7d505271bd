import { expect, test } from "vitest";
import { CPUS } from "../cpu/index.js";
import { PASSED_CALLS } from "../trace/filter.js";
import { MACHINE_FILES } from "../vfs/machine.js";
import { PROCESS_FILES } from "../vfs/proc.js";
import { SOCKET_TABLES } from "../vfs/proc-net.js";
import { CALLS_BY_SUBJECT } from "./table.js";

const listed = (names: readonly string[]) => names.map((name) => `\`${name}\``).join(" ");

test("each row names a call of Linux once", () => {
  const names = [...PASSED_CALLS, ...Object.values(CALLS_BY_SUBJECT).flatMap(Object.keys)];
  const known = new Set(Object.values(CPUS).flatMap(({ abi }) => [...abi.calls.values()]));
  expect(names.filter((name) => !known.has(name))).toEqual([]);
  expect(new Set(names).size).toBe(names.length);
});

test("the manual lists the calls and the made-up files; --update writes it", async () => {
  const rows = Object.entries(CALLS_BY_SUBJECT).flatMap(([subject, calls]) => {
    const groups = new Map<string, string[]>();
    for (const [name, { support, note }] of Object.entries(calls)) {
      const key = `${support} | ${note}`;
      groups.set(key, [...(groups.get(key) ?? []), name]);
    }
    return [...groups].map(([key, names]) => `| ${subject} | ${listed(names)} | ${key} |`);
  });
  await expect(`# System calls

This page is written from the tables that serve [native programs](native.md). A call that is not listed fails with ENOSYS and gives a warning.
A flag that a call does not know gives EINVAL and a warning, unless Linux ignores unknown flags there.
An *absent* call fails as on a Linux without that feature. A *milder* difference can hide a bug, and a *harsher* one can show a failure that Linux would not have.

| subject | calls | support | difference |
|---|---|---|---|
${rows.join("\n")}

The real kernel serves ${listed(PASSED_CALLS)} and an anonymous \`mmap\`, which only concern the caller.

## Made-up files

Apart from \`/dev/shm\`, and a \`/dev/console\` that drops what a container writes, nothing else exists in \`/dev\`, \`/proc\` and \`/sys\`.

${listed(Object.keys(MACHINE_FILES))}

In \`/proc/PID\`: ${listed(Object.keys(PROCESS_FILES))}, and on arm64 \`smaps\`

In \`/proc/net\` and \`/proc/PID/net\`, for \`ss\`, \`netstat\` and \`lsof\`: ${listed(Object.keys(SOCKET_TABLES))}
`).toMatchFileSnapshot("../../../../docs/reference/system-calls.md");
});
