import { expect, test } from "vitest";
import { Complaints } from "./complaints.js";

test.each([
  [
    "Python",
    'Traceback (most recent call last):\n  File "/app/db.py", line 14, in query\n    raise InterfaceError(text)\n  File "/app/.venv/lib/python3.11/site-packages/x.py", line 3, in f\npsycopg2.InterfaceError: connection already closed\n"POST /notes" 500 error',
    '"psycopg2.InterfaceError: connection already closed" at db.py:14',
  ],
  [
    "Node",
    "Error: Client was closed\n    at query (/app/node_modules/pg/lib/client.js:5:1)\n    at add (/app/notes.js:31:9)\n    at /app/server.js:2:1",
    '"Error: Client was closed" at notes.js:31',
  ],
  [
    "Java",
    "org.acme.StartException: no bean\n\tat org.acme.A.b(A.java:1)\nCaused by: java.net.ConnectException: Connection refused\n\tat java.base/sun.Net.c(Net.java:2)\n\t... 12 more",
    '"java.net.ConnectException: Connection refused"',
  ],
  ["a plain log", "listening\ncould not connect\nbye", '"could not connect"'],
  ["a healthy log", "listening on 5000\nGET / 200", ""],
])("the error of %s is its message, with the user's own line", (_, printed, expected) => {
  const complaints = new Complaints();
  for (const line of printed.split("\n")) complaints.add(line);
  expect(complaints.latest).toBe(expected);
});
