import { expect, test } from "vitest";
import { namesIn, toneOf } from "./names.js";

test.each([
  ["dial tcp 10.0.0.1:0->10.0.0.2:7000 from 127.0.0.1", ["10.0.0.1", "10.0.0.2"]],
  ["id=5853B605-33b5-cfad-4466-12930867456d at 1799580394", ["5853b605"]],
  ["host: 3 link: 0, myid:2, node 1.5", ["node 3", "node 2"]],
  ["app@srv-a, tcp://oak and elm.example.org:7000", ["srv-a", "oak", "elm"]],
  ["the node db-1, the server is slow, raft@v3.6/node.go:123", ["db-1"]],
])("%s names %j", (text, names) => {
  expect(namesIn(text).map((name) => name.text)).toEqual(names);
});

test.each([
  ["peer is down", "lost"],
  ["shutting down with timeout=5", "plain"],
  ["peer disconnected", "troubled"],
  ["peer is up", "back"],
  ["cleaning up a peer that is not up", "plain"],
])("the tone of `%s` is %s", (text, tone) => {
  expect(toneOf(text, "info")).toBe(tone);
});
