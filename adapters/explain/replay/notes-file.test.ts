import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { notesFile } from "./notes-file.js";

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "orrery-notes-"));
});
afterEach(() => rmSync(folder, { recursive: true }));

const first = { seq: 7, text: "the switch was replaced here" };
const second = { seq: 9, text: "paged at 03:12" };

test("reading notes creates no file, and the first note does", () => {
  const book = notesFile(join(folder, "run.orlog"));
  expect(book.read()).toEqual([]);
  expect(readdirSync(folder)).toEqual([]);
  book.save([], [first]);
  expect(readdirSync(folder)).toEqual(["run.orlog.notes.json"]);
  expect(book.read()).toMatchObject([first]);
});

test("two people who write notes at the same time lose none", () => {
  const log = join(folder, "run.orlog");
  const [mine, theirs] = [notesFile(log), notesFile(log)];
  mine.save([], [first]);
  const saved = theirs.save([], [second]);
  expect(saved).toMatchObject({ notes: [first, second] });
  // Removing a note only removes one that its user saw.
  mine.save([first], []);
  expect(theirs.read()).toMatchObject([second]);
});

test("a file that has no notes is left alone, with a reason", () => {
  const log = join(folder, "run.orlog");
  writeFileSync(`${log}.notes.json`, "my own text");
  expect(notesFile(log).save([], [first])).toMatchObject({ problem: /no list of notes/ });
  expect(readFileSync(`${log}.notes.json`, "utf8")).toBe("my own text");
  expect(readdirSync(folder)).toEqual(["run.orlog.notes.json"]);
});

test("fields of a later version stay in the file", () => {
  const log = join(folder, "run.orlog");
  const later = { colour: "red", notes: [{ ...first, author: "kim" }] };
  writeFileSync(`${log}.notes.json`, JSON.stringify(later));
  notesFile(log).save([first], [first, second]);
  const stored: unknown = JSON.parse(readFileSync(`${log}.notes.json`, "utf8"));
  expect(stored).toMatchObject({ colour: "red", notes: [{ author: "kim" }, second] });
});
