import { expect, test } from "vitest";
import { inProcess } from "../testing/in-process.js";
import { scratch } from "../testing/program.js";

const { file } = scratch();

test.each([
  ["Procfile", "web: node web.js\n", "--procfile", []],
  ["Procfile.dev", "web: node web.js\n", "--procfile", ["--ports", "5000"]],
  ["stack.yaml", "services:\n  web: { image: web }\n", "--compose", ["--image", "web=web.tar"]],
  ["app.yaml", "apiVersion: v1\nkind: Service\n---\napiVersion: v1\n", "--manifests", []],
])(
  "%s in place of a scenario gets one error, which names its option",
  async (name, text, option, more) => {
    const path = file(name, text);
    for (const command of ["check", "run"]) {
      const { code, err } = await inProcess(command, path, ...more);
      expect(code).toBe(2);
      expect(err.trim().split("\n")).toEqual([
        expect.stringContaining(`as in: ${option} ${path} `),
      ]);
    }
  },
);

test("a scenario with a key of Compose keeps its own errors", async () => {
  const { err } = await inProcess("check", file("mine.yaml", "orrery: 1\nservices: {}\n"));
  expect(err).toContain("E_SCENARIO_UNKNOWN_KEY");
});
