import { spawn, spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";

const FOLDER = fileURLToPath(new URL("../oracles/fleet-go", import.meta.url));

/** The output and exit code of a command. */
export interface Printed {
  readonly code: number | null;
  readonly out: string;
  readonly err: string;
}

/** By package. */
const PROGRAMS = {
  ".": "fleet-api",
  "./mux": "fleet-mux",
  "github.com/coreos/fleet/fleetctl": "fleetctl",
};

/** Builds fleet's programs from their Go module. Go only rebuilds after a change. Throws Go's message if it fails. */
export function buildFleet(packageName: keyof typeof PROGRAMS): string {
  const name = PROGRAMS[packageName];
  const program = `${FOLDER}/bin/${name}`;
  const args = ["build", "-trimpath", "-o", program, packageName];
  // The model has the error messages of the encoding/json that fleet 1.0 shipped with. Go 1.27 words them differently.
  const env = { ...process.env, GOEXPERIMENT: "nojsonv2" };
  const { status, stderr } = spawnSync("go", args, { cwd: FOLDER, encoding: "utf8", env });
  if (status !== 0) throw new Error(`the Go program does not build:\n${stderr}`);
  return program;
}

/** Whether Go is installed, which builds them. */
export function hasGo(): boolean {
  return spawnSync("go", ["version"]).status === 0;
}

/** Time limit for a command, in ms. A command that exceeds it is killed and has no exit code. */
const COMMAND_MS = 15_000;

/** Runs a program until it exits. */
export function run(program: string, words: readonly string[], cwd: string): Promise<Printed> {
  return new Promise((resolve, reject) => {
    const child = spawn(program, words, {
      cwd,
      stdio: ["ignore", "pipe", "pipe"],
      timeout: COMMAND_MS,
    });
    let out = "";
    let err = "";
    child.stdout.on("data", (part: Buffer) => {
      out += part.toString();
    });
    child.stderr.on("data", (part: Buffer) => {
      err += part.toString();
    });
    child.on("error", reject);
    child.on("close", (code) => resolve({ code, out, err }));
  });
}
