import * as fc from "fast-check";
import { expect, test } from "vitest";
import { stringify } from "yaml";
import { scratch } from "../../bin/testing/program.js";
import { readDump } from "./dumps.js";
import { readObjects } from "./objects.js";

const { file } = scratch();
const listOf = (items: unknown[]) => ({
  apiVersion: "v1",
  items,
  kind: "List",
  metadata: { resourceVersion: "" },
});
const yamlOf = (value: object) => stringify(value, { indentSeq: false, version: "1.1" });

test("the items of JSON are found, whatever their strings contain", async () => {
  const item = fc.dictionary(fc.string({ unit: fc.constantFrom(...'{}[]"\\a') }), fc.jsonValue());
  await fc.assert(
    fc.property(fc.array(item), fc.constantFrom(0, 4), (items, indent) => {
      const text = JSON.stringify(listOf(items), null, indent);
      const slices = readDump(text)?.items.map(({ start, end }) =>
        JSON.parse(text.slice(start, end)),
      );
      expect(slices).toEqual(JSON.parse(text).items);
    }),
  );
});

test.each([
  ["json", (list: object) => JSON.stringify(list, null, 4)],
  ["yaml", yamlOf],
  ["crlf.yaml", (list: object) => yamlOf(list).replaceAll("\n", "\r\n")],
])("a large dump as %s has the values and lines of the plain parser", (extension, textOf) => {
  const pod = (i: number) => ({
    kind: "Pod",
    metadata: { name: `pod-${i}`, labels: { on: "yes" } },
    spec: { script: `- a\n${"x".repeat(3000)}\n`, containers: [{ mode: 420 }] },
  });
  const text = textOf(listOf(Array.from({ length: 50 }, (_, i) => pod(i))));
  expect(readDump(text)).not.toBeNull();
  const [fast, plain] = [text, `${text}\n---\n`].map((each) => {
    const read = readObjects(file(`dump.${extension}`, each));
    if (!read.ok) throw new Error(JSON.stringify(read.diagnostics));
    return read.value.map(({ value, position }) => [value, position(["spec", "containers", 0])]);
  });
  expect(fast).toEqual(plain);
});

test("a dump that is cut off, or has a further document, is left to the plain parser", () => {
  const text = yamlOf(listOf([{ kind: "Pod" }]));
  const changed = [text.slice(0, -40), `${text}---\nkind: Secret\n`, '{"kind":"List","items":[{'];
  expect(changed.map(readDump)).toEqual([null, null, null]);
});
