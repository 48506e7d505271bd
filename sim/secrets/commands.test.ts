import { expect, test } from "vitest";
import { MaskedCommands } from "./commands.js";

test.each([
  `./lb -H "Authorization: Bearer «s3cr3t»" drain "$ORRERY_HOST"`,
  "./lb drain «Zq7marked21xyzAB»",
  "./lb -k«Zq7marked21xyzAB»",
  "curl 'https://«abcdef»@lb/drain?k=«abcdefgh»&full=1&host=$ORRERY_HOST'",
  "curl https://ping.example/«3f2b8c1e-5a47-4d09-9c3e-7b1a6d2f4e80»/start",
  "apt-get update && apt-get -y dist-upgrade",
  `podman pull os@sha256:${"0a1".repeat(21)}b`,
])("only what may be a secret is masked in %s, and it comes back", (marked) => {
  const commands = new MaskedCommands();
  const command = marked.replace(/[«»]/g, "");
  const masked = commands.mask(command);
  expect(masked).toBe(marked.replace(/«.*?»/g, "[secret]"));
  expect(commands.reveal(masked)).toBe(command);
});

test("commands that differ only in their secrets each get their own back", () => {
  const commands = new MaskedCommands();
  const originals = ["lb --token one", "lb --token two", "lb --token one"];
  const masked = originals.map((command) => commands.mask(command));
  expect(new Set(masked).size).toBe(2);
  expect(masked.map((each) => commands.reveal(each))).toEqual(originals);
});

test("a masked command without an original is never executed", () => {
  expect(() => new MaskedCommands().reveal("lb --token [secret]")).toThrow("is unknown");
});

test("output that repeats a secret without its name loses it", () => {
  const commands = new MaskedCommands();
  commands.mask("lb --token hunter");
  expect(commands.maskOutput("lb: hunter has expired")).toBe("lb: [secret] has expired");
});
