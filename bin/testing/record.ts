/** Runs `orrery record` on the site with boards. */
import { cpSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { type Ended, start } from "./program.js";

const SITE = new URL("../../check/client/testing/boards.mjs", import.meta.url);

export interface Recording {
  /** Without a final slash. */
  readonly url: string;
  /** Presses Ctrl+C. */
  end(): Promise<Ended>;
}

export async function recordBoards(folder: string, ...words: string[]): Promise<Recording> {
  mkdirSync(folder, { recursive: true });
  cpSync(SITE, join(folder, "boards.mjs"));
  writeFileSync(join(folder, "Procfile"), "web: node boards.mjs\n");
  const { child, ended } = start("record", folder, ...words);
  onTestFinished(() => void child.kill("SIGKILL"));
  const url = await new Promise<string>((resolve, reject) => {
    child.stdout?.on("data", (text) => {
      const [, found] = /Open (\S+)\/ /.exec(`${text}`) ?? [];
      if (found !== undefined) resolve(found);
    });
    void ended.then(({ err }) => reject(new Error(err)));
  });
  return {
    url,
    end() {
      child.kill("SIGINT");
      return ended;
    },
  };
}
