/** The system's ssh for a person: it may ask at the terminal whether to trust a host, and for the passphrase of a key. */
import { type ChildProcess, spawn } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { Duplex, type Readable, type Writable } from "node:stream";
import {
  configPath,
  loginArguments,
  proxyCommand,
  type SshDestination,
  shellWord,
} from "./command-line.js";
import { NO_SSH, SshError, sshFailure } from "./error.js";
import { socketParent } from "./master.js";

/** Where and how to log in. */
export interface SshLogin {
  readonly destination: SshDestination;
  /** Lines of ssh_config(5), as `KEYWORD=VALUE`. */
  readonly settings: readonly string[];
  readonly through?: SshLogin;
}

/** Streams for a command on the host. */
export interface SshTerminal {
  readonly input: Readable;
  readonly output: Writable;
  readonly errors: Writable;
  /** Whether the command gets a terminal. `input` is then the one of this process. */
  readonly isInteractive: boolean;
}

/** The exit code of ssh's own failures. A command may have it too. */
const SSH_FAILED = 255;

/** A private folder for the sockets of ssh, and for its own messages, which must not mix with those of a command. */
class Workplace {
  readonly folder = mkdtempSync(join(socketParent(), "orrery-ssh-"));
  readonly #log = join(this.folder, "log");

  argumentsOf({ destination, settings, through }: SshLogin): string[] {
    const proxy = through === undefined ? [] : [proxyCommand(this.argumentsOf(through))];
    const all = ["LogLevel=ERROR", "RemoteCommand=none", ...proxy, ...settings];
    return ["-E", this.#log, ...loginArguments(destination, all)];
  }

  /** Starts an ssh, and returns its exit code. @throws SshError if ssh itself fails */
  async run(start: () => ChildProcess): Promise<number> {
    writeFileSync(this.#log, "");
    const code = await new Promise<number>((resolve, reject) => {
      const child = start();
      child.on("error", () => reject(new SshError(NO_SSH)));
      child.on("close", (code) => resolve(code ?? SSH_FAILED));
    });
    const log = code === SSH_FAILED ? readFileSync(this.#log, "utf8") : "";
    if (log !== "") throw sshFailure(log, "ssh failed");
    return code;
  }

  remove(): void {
    rmSync(this.folder, { recursive: true, force: true });
  }
}

/** Runs a command (null: a login shell), and returns its exit code. @throws SshError if the login or the connection fails */
export function runAttended(
  login: SshLogin,
  command: string | null,
  { input, output, errors, isInteractive }: SshTerminal,
): Promise<number> {
  const place = new Workplace();
  const start = (): ChildProcess => {
    const words = [isInteractive ? "-t" : "-T", ...place.argumentsOf(login)];
    const child = spawn("ssh", command === null ? words : [...words, command], {
      stdio: [isInteractive ? "inherit" : "pipe", "pipe", "pipe"],
    });
    // A command need not read its input.
    if (child.stdin !== null) input.pipe(child.stdin.on("error", () => {}));
    child.stdout?.pipe(output, { end: false });
    child.stderr?.pipe(errors, { end: false });
    return child;
  };
  return place.run(start).finally(() => place.remove());
}

/** An unused connection ends by itself after this time, so that a killed program leaves none behind. */
const IDLE_SECONDS = 30;

/** A login to a host that carries connections to the ports and sockets which that host can reach. */
export class SshTunnel {
  readonly #place = new Workplace();
  readonly #login: SshLogin;
  /** The local socket of each remote address. */
  readonly #sockets = new Map<string, string>();

  private constructor(login: SshLogin) {
    const shared = [
      "ControlMaster=auto",
      `ControlPath=${configPath(join(this.#place.folder, "s"))}`,
      `ControlPersist=${IDLE_SECONDS}`,
      "StreamLocalBindUnlink=yes",
      "ForwardAgent=no",
    ];
    this.#login = { ...login, settings: [...shared, ...login.settings] };
  }

  /** @throws SshError */
  static async open(login: SshLogin): Promise<SshTunnel> {
    const tunnel = new SshTunnel(login);
    try {
      await tunnel.#logIn();
      return tunnel;
    } catch (error) {
      tunnel.#place.remove();
      throw error;
    }
  }

  openPort(host: string, port: number): Promise<Duplex> {
    return this.#forward(`[${host}]:${port}`);
  }

  openSocket(path: string): Promise<Duplex> {
    return this.#forward(path);
  }

  /** Starts a command, and returns a stream of its standard input and output. */
  openCommand(command: string): Duplex {
    const words = ["-T", ...this.#place.argumentsOf(this.#login), command];
    const { stdin, stdout } = spawn("ssh", words, { stdio: ["pipe", "pipe", "ignore"] });
    // The types of Node 26 know this form only for the streams of the web.
    return Duplex.from(Object({ readable: stdout, writable: stdin }));
  }

  async hasProgram(name: string): Promise<boolean> {
    return (await this.#ssh(["-T"], `command -v ${shellWord(name)}`)) === 0;
  }

  close(): void {
    const remove = (): void => this.#place.remove();
    this.#ssh(["-O", "exit"]).then(remove, remove);
  }

  async #logIn(): Promise<void> {
    if ((await this.#ssh(["-f", "-N"])) !== 0) throw new SshError("ssh failed");
  }

  async #forward(address: string): Promise<Duplex> {
    const socket = this.#sockets.getOrInsertComputed(address, () =>
      join(this.#place.folder, `${this.#sockets.size}`),
    );
    const request = (): Promise<number> =>
      this.#ssh(["-O", "forward", "-L", `${socket}:${address}`]);
    // The connection may have been idle for too long.
    await request().catch(() => this.#logIn().then(request));
    return connect(socket);
  }

  #ssh(options: readonly string[], ...command: string[]): Promise<number> {
    const words = [...options, ...this.#place.argumentsOf(this.#login), ...command];
    return this.#place.run(() => spawn("ssh", words, { stdio: "ignore" }));
  }
}
