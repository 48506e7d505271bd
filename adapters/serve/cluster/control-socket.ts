import { accessSync, constants, lstatSync, rmSync } from "node:fs";
import { connect, createServer, type Server, type Socket } from "node:net";
import { dirname, win32 } from "node:path";
import { parseJson } from "../../../core/kernel/index.js";
import { writeProblem } from "../../files/orlog/index.js";
import { reportError } from "../../terminal/index.js";
import type { ControlAnswer } from "./control.js";

/** Default place of the control socket: a folder with this prefix in the temporary folder. */
export const CONTROL_FOLDER = "orrery-serve-";
export const CONTROL_SOCKET = "control.sock";

const PIPES = "\\\\.\\pipe\\";

/** Where the control socket of a path is. On Windows, Node listens only on named pipes, so the path names one. */
export function controlAddress(path: string, platform = process.platform): string {
  if (platform !== "win32" || /^\\\\[.?]\\pipe\\/.test(path)) return path;
  return `${PIPES}orrery-${win32.resolve(path).replace(/[:\\]+/g, "-")}`;
}

/** Longest command line, in bytes; a client that sends more is disconnected. */
const LINE_MAX = 64 << 10;

/**
 * Listens on the control socket for `orrery ctl`. The request `{"words":["partition","a","|","b"]}` gets
 * the reply `{"ok":true,"text":"…"}`; both are one line of JSON. Rejects if the socket cannot be opened.
 */
export async function listenForControl(
  path: string,
  run: (words: readonly string[]) => ControlAnswer,
): Promise<Server> {
  const server = createServer((socket) => {
    socket.on("error", () => socket.destroy());
    let line = "";
    socket.setEncoding("utf8").on("data", (chunk) => {
      line += String(chunk);
      for (let end = line.indexOf("\n"); end >= 0; end = line.indexOf("\n")) {
        const answer = answerTo(line.slice(0, end), run);
        line = line.slice(end + 1);
        socket.write(`${JSON.stringify(answer)}\n`);
      }
      if (line.length > LINE_MAX) socket.destroy();
    });
  });
  return new Promise((resolve, reject) => {
    server.once("error", reject);
    server.listen(controlAddress(path), () => resolve(server));
  });
}

/** The mode of a control socket. Other programs' sockets mostly have another, so it also tells which are ours. */
export const CONTROL_MODE = 0o600;

/**
 * Makes room for the control socket. Removes the one of a run that was killed, and nothing else.
 *
 * @returns why the path cannot be used, or null
 */
export async function clearControlPath(path: string): Promise<string | null> {
  if (process.platform === "win32") return null;
  try {
    const status = lstatSync(path, { throwIfNoEntry: false });
    if (status === undefined) {
      accessSync(dirname(path), constants.W_OK);
      return null;
    }
    if (!status.isSocket()) return "exists and is not a socket";
    if ((status.mode & 0o777) !== CONTROL_MODE || status.uid !== process.getuid?.()) {
      return "is the socket of another program or user";
    }
    if (!(await isAbandoned(path))) return "is in use";
    rmSync(path, { force: true });
    return null;
  } catch (error) {
    return `cannot be opened: ${writeProblem(path, error).found}`;
  }
}

function isAbandoned(path: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(path, () => {
      socket.destroy();
      resolve(false);
    });
    socket.on("error", (error: NodeJS.ErrnoException) => resolve(error.code === "ECONNREFUSED"));
  });
}

function answerTo(line: string, run: (words: readonly string[]) => ControlAnswer): ControlAnswer {
  const json = parseJson(line);
  if (json === undefined) return { ok: false, text: "not a JSON line" };
  const words = json !== null && typeof json === "object" && "words" in json ? json.words : null;
  if (!Array.isArray(words) || !words.every((word) => typeof word === "string")) {
    return { ok: false, text: 'expected {"words":["status"]}' };
  }
  try {
    return run(words);
  } catch (error) {
    reportError(error, "the control socket");
    return { ok: false, text: `internal error: ${String(error)}` };
  }
}

/** Sends one command and returns its reply. Rejects if no server listens there. */
export function sendControl(path: string, words: readonly string[]): Promise<ControlAnswer> {
  return new Promise((resolve, reject) => {
    const socket: Socket = connect(controlAddress(path));
    let text = "";
    socket.on("error", reject);
    socket.on("connect", () => socket.write(`${JSON.stringify({ words })}\n`));
    socket.on("data", (chunk: Buffer) => {
      text += chunk.toString("utf8");
      if (!text.includes("\n")) return;
      socket.end();
      const answer: unknown = JSON.parse(text);
      if (isAnswer(answer)) resolve(answer);
      else reject(new Error("the reply is not one of orrery serve"));
    });
    socket.on("end", () => reject(new Error("the connection closed without a reply")));
  });
}

function isAnswer(value: unknown): value is ControlAnswer {
  return value !== null && typeof value === "object" && "ok" in value && "text" in value;
}
