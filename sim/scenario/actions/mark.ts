import { text } from "../schema/fields.js";
import * as json from "../schema/json-fields.js";
import { defineAction } from "./define.js";

/** It has no effect besides the record that every action gets. */
export const mark = defineAction({
  kinds: ["mark"],
  about: "Write a label to the log",
  keys: { label: text.describe("Text of the label") },
  fields: { label: json.text },
  perform() {},
});
