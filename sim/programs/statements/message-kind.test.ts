import { expect, test } from "vitest";
import { kindOfMessage, payloadOfFrame } from "./message-kind.js";

test.each([
  ['{"term":3,"type":"append","entries":[]}\n', "append"],
  ['\0\0\0\x10{"vote": {"term": 3}}', "vote"],
  ['42["chat message",1]', "data"],
  ['42["join",1]', "join"],
  ["PUB jobs 2\r\nhi\r\n", "PUB"],
  ["lock a\n", "lock"],
  ["hunter\r\n", "data"],
  ["\x01\x02\x03", "data"],
])("%j is of the kind %s", (text, kind) => {
  expect(kindOfMessage(Buffer.from(text))).toBe(kind);
});

test("a masked frame of WebSocket gives its text, as in the example of RFC 6455", () => {
  expect(String(payloadOfFrame(Buffer.from("818537fa213d7f9f4d5158", "hex")))).toBe("Hello");
  expect(String(payloadOfFrame(Buffer.from("810548656c6c6f", "hex")))).toBe("Hello");
});
