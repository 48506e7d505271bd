import { cleanup, render } from "ink-testing-library";
import { createElement } from "react";
import { afterEach, expect, test } from "vitest";
import { draw, Screen } from "./screen.js";
import type { LiveView } from "./view.js";

afterEach(cleanup);

const VIEW: LiveView = {
  title: "1 of 4 hosts done",
  done: 1,
  total: 4,
  rows: [
    ["web-10", "", "updating", "Installs the release"],
    ["db", "", "waiting", "Waits for the other hosts, because it leads etcd"],
    "A line of its own",
  ],
};

function frame(view: LiveView, columns: number, rows = 24): string[] | undefined {
  const size = { columns, rows };
  return render(createElement(Screen, { view, size })).lastFrame()?.split("\n");
}

test("cells are aligned below the bar, and cut to the width", () => {
  expect(frame(VIEW, 48)).toEqual([
    "███░░░░░░░░░  1 of 4 hosts done",
    "  web-10  updating  Installs the release",
    "  db      waiting   Waits for the other hosts, …",
    "  A line of its own",
  ]);
});

test("rows that don't fit are counted", () => {
  expect(frame(VIEW, 48, 3)?.slice(1)).toEqual([
    "  web-10  updating  Installs the release",
    "  and 2 more",
  ]);
});

test("text of users can't move the cursor or add a line", () => {
  const view = { title: "a\u001b[2Jb", rows: ["c\nd\re"] };
  expect(frame(view, 48)).toEqual(["a·[2Jb", "  c·d·e"]);
});

test("a screen stays inside every size, also with more done than planned", () => {
  for (const columns of [1, 2, 3, 7, 12, 21, 200]) {
    for (const rows of [1, 2, 3, 4]) {
      const lines = draw({ ...VIEW, done: 9 }, { columns, rows });
      expect(lines).toHaveLength(rows);
      expect(Math.max(...lines.map(({ length }) => length))).toBeLessThanOrEqual(columns);
    }
  }
});

test("a wide character takes two columns", () => {
  expect(draw({ title: "東京東京東京" }, { columns: 7, rows: 1 })).toEqual(["東京東…"]);
});
