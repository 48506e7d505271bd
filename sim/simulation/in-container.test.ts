import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { adviceWithoutNative, containerCommands } from "./in-container.js";

test("a Mac gets the commands of the guide, and is told what the socket allows", () => {
  const guide = readFileSync("docs/reference/containers.md", "utf8");
  for (const command of containerCommands("path/to/orrery"))
    expect(guide).toContain(`${command}\n`);
  expect(adviceWithoutNative("darwin")).toMatch(
    /control your Docker: docker build .*deploy\/Dockerfile.* && docker run /,
  );
  expect(adviceWithoutNative("win32")).not.toContain("docker");
});

test("a folder with a space stays one word", () => {
  expect(containerCommands("/my tools")[0]).toMatch(/ '\/my tools'$/);
});
