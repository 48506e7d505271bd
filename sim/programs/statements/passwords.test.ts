import { expect, test } from "vitest";
import { type Scenario, shownRequest } from "../../scenario/index.js";
import { withoutSecrets } from "../../secrets/index.js";
import { gistOf } from "./text.js";

test.each([
  ["GET /a?access_token=Zq7&b=1", "GET /a?access_token=[secret]&b=1"],
  ["password=Zq7&password_confirmation=Zq7", "password=[secret]&password_confirmation=[secret]"],
  ['{"secretKey":"Zq7","passcode": 1234}', '{"secretKey":"[secret]","passcode": [secret]}'],
  ['{"query":"{in(password: \\"Zq7\\")}"}', '{"query":"{in(password: \\"[secret]\\")}"}'],
  ['--b x; name="password" Zq 7 --b--', '--b x; name="password" [secret] --b--'],
  ['{"tokens":3,"text":"a secret"}', '{"tokens":3,"text":"a secret"}'],
])("%s is shown as %s", (text, shown) => {
  expect(withoutSecrets(text)).toBe(shown);
});

test("bytes that are not decoded show no password", () => {
  const request = Buffer.from("POST /in?token=Zq7 HTTP/1.1\r\nA: b\r\n\r\npassword=Zq7");
  expect(gistOf(request, (text) => text)).toBe("POST /in?token=[secret] password=[secret]");
});

test.each([
  [{ tests: "sh smoke.sh" }, "/a?token=[secret]&b=1"],
  [{}, "/a?token=Zq7&b=1"],
])("with the workload %j, a log has the path %s", (workload, shown) => {
  expect(shownRequest({ workload } as Scenario, "/a?token=Zq7&b=1")).toBe(shown);
});
