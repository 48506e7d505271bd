import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { PassThrough } from "node:stream";
import { afterAll, afterEach, beforeAll, expect, test, vi } from "vitest";
import { printableStream } from "../../../adapters/terminal/text.js";
import { fleetCommand } from "./fleet.js";

const TEXT = "a\x1b]0;title\x07\x9b2J\u202eb";
const SHOWN = "a·]0;title··2J·b";

const REPLIES: Readonly<Record<string, unknown>> = {
  machines: { machines: [{ id: "m1", primaryIP: TEXT, metadata: { k: `${TEXT}\nforged` } }] },
  state: { states: [{ name: "a.service", machineID: "m1", systemdActiveState: TEXT }] },
};

const server = createServer((request, response) => {
  const reply = REPLIES[/\w+(?=\?|$)/.exec(request.url ?? "")?.[0] ?? ""];
  response.writeHead(reply === undefined ? 409 : 200, { "Content-Type": "application/json" });
  response.end(JSON.stringify(reply ?? { error: { code: 409, message: TEXT } }));
});
beforeAll(() => new Promise<void>((listening) => server.listen(0, "127.0.0.1", listening)));
afterAll(() => void server.close());
afterEach(() => {
  vi.restoreAllMocks();
  process.exitCode = 0;
});

async function printed(...words: readonly string[]): Promise<string> {
  const lines: string[] = [];
  for (const name of ["log", "error"] as const) {
    vi.spyOn(console, name).mockImplementation((line: string) => void lines.push(line));
  }
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  await fleetCommand().parseAsync(["--endpoint", endpoint, ...words], { from: "user" });
  return lines.join("\n");
}

test.each([
  ["list-machines", `k=${SHOWN}·forged`],
  ["list-units", `m1.../${SHOWN}\t${SHOWN}`],
  ["list-unit-files", SHOWN],
])("%s prints what a server sends as text", async (command, shown) => {
  expect(await printed(command)).toContain(shown);
});

test("JSON has the same value, and no control characters", async () => {
  const json = await printed("--json", "list-machines");
  expect(json).toMatch(/^[\n -~]+$/);
  expect(JSON.parse(json)).toMatchObject([{ ip: TEXT }]);
});

test("the output of a remote program keeps its lines, and letters that arrive in two parts", () => {
  const terminal = new PassThrough({ encoding: "utf8" });
  const stream = printableStream(terminal);
  const bytes = Buffer.from(`● \x1b[1mweb\x1b[0m\r\n\t${TEXT}\n`);
  stream.write(bytes.subarray(0, 1));
  stream.write(bytes.subarray(1));
  expect(terminal.read()).toBe(`● web\n\t${SHOWN}\n`);
});
