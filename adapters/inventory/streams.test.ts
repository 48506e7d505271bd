import { describe, expect, test } from "vitest";
import { stringify } from "yaml";
import type { Field } from "./field.js";
import { streamObjects } from "./json-stream.js";
import { Problems } from "./problems.js";
import { indentOfYamlList, streamYaml } from "./yaml-stream.js";

const items = Array.from({ length: 5 }, (_, i) => ({
  metadata: { name: `pod-${i}`, annotations: { note: "größer\n- a\nitems:\n---\n" } },
  spec: { containers: [{ name: "main", ports: [{ containerPort: i }] }] },
}));
const typed = { apiVersion: "v1", items, kind: "PodList", metadata: { continue: "" } };

function read(text: string, size: number) {
  const bytes = Buffer.from(text);
  const parts = Array.from({ length: Math.ceil(bytes.length / size) }, (_, i) =>
    bytes.subarray(i * size, (i + 1) * size),
  );
  const [problems, indent] = [new Problems("dump"), indentOfYamlList(bytes)];
  const seen: [Field, string][] = [];
  const visit = (object: Field, list: string) => void seen.push([object, list]);
  if (indent === null) streamObjects(parts, problems, visit);
  else streamYaml(parts, indent, problems, visit);
  return {
    errors: problems.errors,
    pods: seen.flatMap(([each, list]) => (list === "PodList" ? each : [])),
  };
}

const KUBECTL = stringify(typed, { indentSeq: false });

describe.each([
  ["kubectl's YAML", KUBECTL, 1],
  ["indented YAML", stringify(typed), 1],
  ["YAML from Windows", `\ufeff${KUBECTL.replaceAll("\n", "\r\n")}`, 1],
  ["two YAML lists", `${KUBECTL}---\n${KUBECTL}`, 2],
  ["kubectl's JSON", JSON.stringify(typed, null, 4), 1],
  ["two JSON lists", `${JSON.stringify(typed, null, 2)}\n`.repeat(2), 2],
])("%s", (_, text, lists) => {
  test.each([1, 300, 1_500, text.length * 2])(
    "in parts of %i bytes has all items, with their lines",
    (size) => {
      const { errors, pods } = read(text, size);
      expect(errors).toEqual([]);
      expect(pods.map(({ value }) => value)).toEqual(Array(lists).fill(items).flat());
      const { line, path } = pods.at(-1)?.get("metadata", "name").spot() ?? {};
      expect(line).toBe(text.split("\n").findLastIndex((each) => each.includes("pod-4")) + 1);
      expect(path).toBe("items[4].metadata.name");
    },
  );
});

test("a mistake in a later item is reported with its line in the file", () => {
  const broken = KUBECTL.replace("name: pod-3", "name: pod: 3");
  const line = broken.split("\n").findIndex((each) => each.includes("pod: 3")) + 1;
  expect(read(broken, 100).errors).toMatchObject([{ code: "E_YAML_SYNTAX", position: { line } }]);
});
