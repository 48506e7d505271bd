import { expect, test } from "vitest";
import { survey } from "../../../core/operate/status/index.js";
import { raucHost } from "../../../sim/twin/testing.js";
import { surveyJson } from "./json.js";

test("the JSON lists the parts that could not be read under `unknown`", () => {
  const status = raucHost(1, { unread: { slots: "needs root", baseline: "no bus" } });
  const [host] = surveyJson(survey([{ name: status.name, status }])).hosts;
  const unknown = ["slots: needs root", "running services: no bus"];
  expect(host?.status).toEqual({ ...raucHost(1), unknown });
});
