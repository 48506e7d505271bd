import { expect, test } from "vitest";
import { matches, proposalsIn, withWord } from "./templates.js";
import { type Row, visitOf } from "./testing/visits.js";

const UUID = "0b8f6a52-3c1d-4e7a-9f10-2a6c5d8e4b71";

test.each<[string, string, Row[]]>([
  [
    "POST /lists/*/notes text={value}",
    "GET /lists/*/notes/{new_id}",
    [
      ['POST /users {"name":"annabel","password":"secret"}', "201 "],
      ['POST /lists/1/notes {"kind":"unseen","text":"hello"}', '201 {"id":1}'],
      ["GET /notes", '200 [{"text":"hello","by":"annabel"}]'],
      ["GET /lists/1/notes/1", '200 {"text":"hello"}'],
    ],
  ],
  [
    "POST /?action=save&token=* title={value}",
    "GET /?action=show&task_id={new_id}",
    [
      ["GET /", "200 <option>normal</option>"],
      [
        "POST /?action=save&token=abc123 title=tea+time&kind=normal",
        "302 ",
        {},
        { location: "/?task_id=4" },
      ],
      ["GET /?action=show&task_id=4", "200 tea time, normal"],
    ],
  ],
  [
    "PUT /pages/{key} body={value}",
    "GET /pages/{key}",
    [
      ["PUT /pages/start hello", "204 "],
      ["GET /pages/start", "200 hello"],
    ],
  ],
  [
    "POST /api/v1/notes id={key}&text={value}",
    "GET /api/v1/notes/{key}",
    [
      [`POST /api/v1/notes {"id":"${UUID}","text":"hello"}`, "201 "],
      [`GET /api/v1/notes/${UUID}`, '200 {"text":"hello"}'],
    ],
  ],
])("the first proposal is %s with %s", (write, read, rows) => {
  const visit = visitOf(...rows);
  const [first] = proposalsIn(visit);
  expect(first).toMatchObject({ write, read });
  expect(visit.steps.filter((step) => matches(write, step))).toEqual([first?.step]);
  expect(visit.steps.filter((step) => matches(read, step))).toHaveLength(1);
});

test("a page that each write replaces is also proposed under a new name", () => {
  const rows: Row[] = [
    ["GET /", '200 <a href="/?id=start">'],
    ["POST /?id=start text=hello", "302 "],
    ["GET /?id=start", "200 hello"],
  ];
  expect(proposalsIn(visitOf(...rows))).toContainEqual(
    expect.objectContaining({ write: "POST /?id={key} text={value}", read: "GET /?id={key}" }),
  );
});

test("a text is found although the page renders it", () => {
  const rows: Row[] = [
    ['POST /notes {"text":"some **green**\\ntea"}', "201 "],
    ["GET /notes", "200 some <b>green</b><br>tea"],
  ];
  expect(proposalsIn(visitOf(...rows))).toMatchObject([{ write: "POST /notes text={value}" }]);
});

test("a write that has failed, or that no page shows, is not proposed", () => {
  const rows: Row[] = [
    ["POST /a text=hello", "422 "],
    ["POST /b text=other", "200 "],
    ["GET /a", "200 hello"],
  ];
  expect(proposalsIn(visitOf(...rows))).toEqual([]);
});

test.each([
  ["buy some tea", "buy NEWsome tea"],
  ["https://a.io/b", "https://a.io/bNEW"],
  ["https://a.io", "https://a.io/NEW"],
  ["ann@example.com", "ann@NEWexample.com"],
  ["<strong>tea</strong>", "<strong>NEWtea</strong>"],
])("%s stays valid with a new word", (text, expected) => {
  expect(withWord(text, "NEW")).toBe(expected);
});
