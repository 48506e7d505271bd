import { expect, test } from "vitest";
import { widthOf } from "../../../core/text/words/index.js";
import type { Bar } from "../../analysis/lanes/index.js";
import { textOfLine } from "../cells.js";
import { cellsOf } from "./lane-cells.js";

const row = (bars: readonly Bar[], width = 20) => textOfLine(cellsOf(bars, (at) => at, width));

test("one failure among many successes keeps its cell", () => {
  const bars: Bar[] = [
    [0, 4.1, "served", ""],
    [4.2, 4.2, "failed", ""],
    [4.3, 8, "served", ""],
  ];
  expect(row(bars, 8)).toBe("▪▪▪▪✗▪▪▪");
});

test("a text goes into its bar, or beside a short one", () => {
  expect(row([[0, 20, "active", "running"]])).toBe("━ running ━━━━━━━━━━");
  expect(row([[0, 2, "fault", "a lost power"]])).toBe("▼▒ a lost power     ");
});

test("wide characters do not move the cells after them", () => {
  expect(widthOf(row([[0, 20, "active", "データベースが動いている"]]))).toBe(20);
});
