import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { vi } from "vitest";
import { stringify } from "yaml";
import { NO_BUDGETS } from "../../../../adapters/inventory/kubernetes/testing/objects.js";
import { planCommand } from "../plan.js";

export * from "../../../../adapters/inventory/kubernetes/testing/objects.js";

/** What `kubectl get` prints, which does not show what it was asked for. */
export const plainList = (...items: readonly object[]): object => ({
  apiVersion: "v1",
  items,
  kind: "List",
});

/** The same, but a list with nodes also shows that it has all budgets. */
export function list(...items: readonly object[]): object {
  const hasNodes = items.some((item) => "kind" in item && item.kind === "Node");
  return hasNodes ? plainList(...items, NO_BUDGETS) : plainList(...items);
}

/** Several documents, as `helm template` prints them. */
export const documents = (...items: readonly object[]): string =>
  items
    .map((item) => `---\n# Source: chart\n${stringify(item, { aliasDuplicateObjects: false })}`)
    .join("");

/** Runs `orrery plan` on these files in their order. A name with a slash passes its folder. */
export async function plan(
  words: string,
  files: Readonly<Record<string, string | object>>,
): Promise<{ readonly text: string; readonly code: number }> {
  const top = mkdtempSync(join(tmpdir(), "orrery-plan-"));
  const log = vi.spyOn(console, "log").mockImplementation(() => {});
  const write = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  try {
    for (const [name, content] of Object.entries(files)) {
      mkdirSync(dirname(join(top, name)), { recursive: true });
      writeFileSync(
        join(top, name),
        typeof content === "string" || content instanceof Uint8Array
          ? content
          : JSON.stringify(content),
      );
    }
    const paths = new Set(Object.keys(files).map((name) => join(top, name.replace(/\/.*/, ""))));
    await planCommand().parseAsync([...words.split(" "), ...paths], { from: "user" });
    return {
      text: [...log.mock.calls, ...write.mock.calls].join("\n"),
      code: Number(process.exitCode ?? 0),
    };
  } finally {
    process.exitCode = undefined;
    log.mockRestore();
    write.mockRestore();
    rmSync(top, { recursive: true });
  }
}
