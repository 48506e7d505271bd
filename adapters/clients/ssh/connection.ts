import type { Duplex, Readable, Writable } from "node:stream";
import type {
  AnyAuthMethod,
  Client,
  ClientChannel,
  ConnectConfig,
  ServerHostKeyAlgorithm,
  SFTPWrapper,
} from "ssh2";
import { SshError } from "./error.js";
import { hostKeyAlgorithms, type KnownHost, knownHost, knownName } from "./known-hosts.js";

/** Address and user to log in with. */
export interface SshTarget {
  readonly user: string;
  readonly host: string;
  readonly port: number;
}

export interface SshOptions {
  /** Private keys (OpenSSH or PEM), tried in order before those of the agent. */
  readonly identities: readonly Buffer[];
  /** Socket of an ssh-agent. */
  readonly agent?: string;
  /** Content of known_hosts files. Other hosts are refused, unless `unknownHost` accepts them. */
  readonly knownHosts: readonly string[];
  /** False: accept any host key. */
  readonly checkHosts?: boolean;
  /**
   * Decides whether to accept the key of a host that is not in the files. `name` is written as in
   * known_hosts.
   */
  readonly unknownHost?: (name: string, key: Buffer) => Promise<boolean>;
  /** Forward the agent to commands on the host. */
  readonly forwardAgent?: boolean;
  /** Time limit for connecting and logging in. */
  readonly connectMs: number;
  /** Interval of keepalive requests. After three without a reply the connection counts as lost. */
  readonly keepaliveMs: number;
}

/** Streams for a command on the host. */
export interface SshTerminal {
  readonly input: Readable;
  readonly output: Writable;
  readonly errors: Writable;
  /** Size of the terminal behind `input` and `output`; null if they are not a terminal. */
  readonly size: { readonly columns: number; readonly rows: number } | null;
}

/**
 * An SSH connection to a host, which carries the D-Bus socket, files and commands.
 *
 * It uses the library ssh2 and not ssh(1), because a killed program then leaves no processes or sockets
 * behind, the loss of the host is an event, and all channels share a connection without a control master.
 * `~/.ssh/config` and host certificates are not supported.
 */
export class SshConnection {
  readonly #client: Client;
  #end: SshError | null = null;
  readonly #listeners: ((reason: SshError) => void)[] = [];

  private constructor(client: Client) {
    this.#client = client;
    client.on("error", (error) => this.#ended(error.message));
    client.on("close", () => this.#ended("the connection was closed"));
    client.on("end", () => this.#ended("the host ended the connection"));
  }

  /**
   * Connects and logs in. @throws SshError after `connectMs` at the latest, also if the host key is not
   * known
   *
   * @param signal - cancels the attempt
   * @param through - a stream to use instead of a new TCP connection
   */
  static async open(
    target: SshTarget,
    options: SshOptions,
    signal?: AbortSignal,
    through?: Duplex,
  ): Promise<SshConnection> {
    const { user, host, port } = target;
    const { checkHosts = true, unknownHost } = options;
    const known = knownHost(options.knownHosts.join("\n"), host, port);
    const isKnown = known.keys.length > 0;
    if (checkHosts && !isKnown && unknownHost === undefined) {
      const advice = "log in once with ssh, or verify the output of ssh-keyscan and add it";
      return Promise.reject(new SshError(`${host} is not in the known_hosts files; ${advice}`));
    }
    const { default: ssh2 } = await import("ssh2");
    if (signal?.aborted) throw new SshError("given up");
    return new Promise((resolve, reject) => {
      const client = new ssh2.Client();
      let refusal = "";
      const fail = (error: Error): void => {
        client.destroy();
        reject(new SshError(refusal === "" ? error.message : refusal));
      };
      const abort = (): void => fail(new Error("given up"));
      signal?.addEventListener("abort", abort);
      client.once("error", fail);
      client.once("close", () => fail(new Error("the host closed the connection at log-in")));
      client.once("ready", () => {
        client.removeAllListeners("error");
        client.removeAllListeners("close");
        signal?.removeEventListener("abort", abort);
        client.setNoDelay(true);
        resolve(new SshConnection(client));
      });
      const config: ConnectConfig = {
        host,
        port,
        username: user,
        readyTimeout: options.connectMs,
        keepaliveInterval: options.keepaliveMs,
        keepaliveCountMax: 3,
        ...(isKnown && checkHosts
          ? {
              algorithms: {
                serverHostKey: hostKeyAlgorithms(known.keys).filter(isHostKeyAlgorithm),
              },
            }
          : {}),
        hostVerifier: (key: Buffer, verify: (good: boolean) => void): void => {
          const verdict = checkHosts ? verdictOn(known, key) : "good";
          if (verdict === "revoked") refusal = `${host} presented a revoked host key`;
          else if (verdict === "unknown" && (isKnown || unknownHost === undefined)) {
            refusal = `${host} presented a host key that differs from those in the known_hosts files`;
          }
          if (refusal !== "" || verdict === "good" || unknownHost === undefined) {
            verify(refusal === "");
            return;
          }
          const asked = (taken: boolean): void => {
            if (!taken) refusal = `the host key of ${host} was not accepted`;
            verify(taken);
          };
          unknownHost(knownName(host, port), key).then(asked, fail);
        },
        ...(through === undefined ? {} : { sock: through }),
        ...(options.forwardAgent === true ? { agentForward: true, agent: options.agent } : {}),
        ...authentication(user, options),
      };
      try {
        client.connect(config);
      } catch (error) {
        fail(error instanceof Error ? error : new Error(String(error)));
      }
    });
  }

  /** Calls the listener once, when the connection has ended for any reason. */
  onEnd(listener: (reason: SshError) => void): void {
    if (this.#end !== null) listener(this.#end);
    else this.#listeners.push(listener);
  }

  /** Connects to a UNIX socket on the host. */
  openSocket(path: string): Promise<Duplex> {
    return this.#request((done) => this.#client.openssh_forwardOutStreamLocal(path, done));
  }

  /** Connects to a port that the host can reach. */
  openPort(host: string, port: number): Promise<Duplex> {
    return this.#request((done) => this.#client.forwardOut("127.0.0.1", 0, host, port, done));
  }

  /** Starts a command and returns a stream of its standard input and output. */
  openCommand(command: string): Promise<Duplex> {
    return this.#request<ClientChannel>((done) => this.#client.exec(command, done));
  }

  /**
   * Runs a command (null: a login shell) with the given streams. Returns its exit status, or 255 if a
   * signal ended it. @throws SshError if the connection ends
   */
  run(command: string | null, terminal: SshTerminal): Promise<number> {
    const { input, output, errors, size } = terminal;
    const pty =
      size === null ? null : { term: "xterm-256color", cols: size.columns, rows: size.rows };
    return this.#request((done) => {
      const begun = (error: Error | undefined, channel: ClientChannel): void => {
        if (error !== undefined) {
          done(error, 255);
          return;
        }
        let status: number | null = null;
        channel.on("exit", (code: number | null) => {
          status = code;
        });
        channel.on("close", () => {
          input.unpipe(channel);
          done(undefined, status ?? 255);
        });
        channel.on("data", (chunk: Buffer) => output.write(chunk));
        channel.stderr.on("data", (chunk: Buffer) => errors.write(chunk));
        input.pipe(channel);
      };
      if (command === null) this.#client.shell(pty ?? false, begun);
      else this.#client.exec(command, pty === null ? {} : { pty }, begun);
    });
  }

  sftp(): Promise<SFTPWrapper> {
    return this.#request((done) => this.#client.sftp(done));
  }

  /** Runs a command with `sh -c` and returns its standard output. @throws SshError if it fails. */
  exec(command: string): Promise<string> {
    return this.#request((done) => {
      this.#client.exec(command, (error, channel) => {
        if (error !== undefined) return done(error, "");
        let output = "";
        let errors = "";
        channel.on("data", (chunk: Buffer) => {
          output += chunk.toString("utf8");
        });
        channel.stderr.on("data", (chunk: Buffer) => {
          errors += chunk.toString("utf8");
        });
        channel.on("close", (code: number | null) => {
          if (code === 0) done(undefined, output);
          else done(new Error(`${command}: exit code ${code}: ${errors.trim()}`), "");
        });
      });
    });
  }

  close(): void {
    this.#client.end();
    this.#ended("closed here");
  }

  /** Closes the connection immediately, because the host does not reply. */
  destroy(reason: string): void {
    this.#client.destroy();
    this.#ended(reason);
  }

  #request<T>(send: (done: (error: Error | undefined, value: T) => void) => void): Promise<T> {
    return new Promise((resolve, reject) => {
      if (this.#end !== null) return reject(this.#end);
      this.#listeners.push(reject);
      const settle = (error: Error | undefined, value: T): void => {
        const at = this.#listeners.indexOf(reject);
        if (at >= 0) this.#listeners.splice(at, 1);
        if (error === undefined) resolve(value);
        else reject(new SshError(error.message));
      };
      try {
        send(settle);
      } catch (error) {
        reject(new SshError(error instanceof Error ? error.message : String(error)));
      }
    });
  }

  #ended(reason: string): void {
    if (this.#end !== null) return;
    const end = new SshError(reason);
    this.#end = end;
    for (const listener of this.#listeners.splice(0)) listener(end);
  }
}

function verdictOn({ keys, revoked }: KnownHost, key: Buffer): "good" | "revoked" | "unknown" {
  if (revoked.some((one) => one.equals(key))) return "revoked";
  return keys.some((one) => one.key.equals(key)) ? "good" : "unknown";
}

function authentication(
  username: string,
  { identities, agent }: SshOptions,
): { readonly authHandler: AnyAuthMethod[] } {
  const methods: AnyAuthMethod[] = identities.map((key) => ({ type: "publickey", username, key }));
  if (agent !== undefined) methods.push({ type: "agent", username, agent });
  return {
    authHandler: methods,
  };
}

const HOST_KEY_ALGORITHMS: readonly string[] = [
  "ssh-ed25519",
  "ecdsa-sha2-nistp256",
  "ecdsa-sha2-nistp384",
  "ecdsa-sha2-nistp521",
  "rsa-sha2-512",
  "rsa-sha2-256",
] satisfies ServerHostKeyAlgorithm[];

function isHostKeyAlgorithm(name: string): name is ServerHostKeyAlgorithm {
  return HOST_KEY_ALGORITHMS.includes(name);
}
