import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";

// In another process, because this one has NODE_ENV and may have loaded React.
test("without NODE_ENV, React's production build draws, and the variable stays unset", () => {
  const script = `
    const { loadDrawing } = await import(${JSON.stringify(new URL("load.ts", import.meta.url).href)});
    const lines = (await loadDrawing())({ title: "a", rows: ["b"] }, { columns: 9, rows: 9 });
    console.log(JSON.stringify([lines, "NODE_ENV" in process.env, performance.getEntriesByType("measure")]));`;
  const { NODE_ENV: _, ...env } = process.env;
  const words = ["--import", "tsx", "--input-type", "module", "--eval", script];
  const printed = execFileSync(process.execPath, words, { env, encoding: "utf8" });
  expect(JSON.parse(printed)).toEqual([["a", "  b"], false, []]);
});
