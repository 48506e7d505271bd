import { expect, test } from "vitest";
import { asWritten } from "./pasted.js";

const LINE = "Mar 04 06:10:02 edge shop[8]: cannot read";

test.each(["\x1b", "^[", "ESC", "\\e", "\\033", "\\x1b", "\\u001b", "#033", "␛", "\ufffd", ""])(
  "a colour whose escape is written as %j is removed",
  (mark) => {
    expect(asWritten(`[${mark}[0;1;31mFAILED${mark}[0m] Failed^M`)).toBe("[FAILED] Failed");
  },
);

test.each(["`LINE`", "``LINE`` ", "- `LINE`", "```LINE```", "```LINE", "`LINE", "LINE`"])(
  "%s loses its backticks",
  (form) => {
    expect(asWritten(form.replace("LINE", LINE))).toBe(LINE);
  },
);

test.each([
  "```",
  "```console",
  "`ls` fails, and so does `cat`",
  `${LINE} \`shop.conf\``,
  `${LINE} rate(errors[5m]) in [0m30s]`,
])("%s stays as it is", (line) => {
  expect(asWritten(line)).toBe(line);
});
