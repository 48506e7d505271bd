import { posix } from "node:path";
import type { Observable } from "rxjs";
import type {
  SystemdReply,
  SystemdRequest,
  UnitStatus,
} from "../../../core/models/systemd/index.js";
import { SshError, type StreamingShell } from "../ssh/index.js";
import { BusError, daemonCall, SystemBus } from "./bus.js";
import { filesThrough, type UnitFiles } from "./files.js";
import { type UnitFailure, UnitFollower } from "./follower.js";
import { readStatus } from "./status.js";

const SYSTEMD = "org.freedesktop.systemd1";
const MANAGER_PATH = "/org/freedesktop/systemd1";
const MANAGER = "org.freedesktop.systemd1.Manager";
const UNIT_FOLDER = "/run/systemd/system";

/**
 * Time limits in ms. systemd replies to no call during a daemon-reload, and gives its generators 90 s. The
 * bus daemon replies meanwhile.
 */
const DEADLINE = { login: 30_000, daemon: 10_000, systemd: 120_000 } as const;
const PING_EVERY_MS = 5_000;

/** The systemd of one host: its manager over D-Bus, and its unit files. Requests are carried out in order. */
export class LiveSystemd {
  readonly #bus: SystemBus;
  readonly #files: UnitFiles;
  readonly #follower: UnitFollower;
  #last: Promise<unknown> = Promise.resolve();

  private constructor(bus: SystemBus, files: UnitFiles) {
    this.#bus = bus;
    this.#files = files;
    // A request by name would load a missing unit, which is again reported as a change, without end.
    this.#follower = new UnitFollower(bus.signals, async (names) =>
      statusesOf(await this.#manager("ListUnitsByPatterns", "asas", [[], names])),
    );
  }

  /**
   * Connects to the host's system bus as root, through `systemd-stdio-bridge`. It needs neither forwarding
   * nor SFTP, so a restricted key is enough. @throws Error with a message for users
   */
  static async over(shell: StreamingShell): Promise<LiveSystemd> {
    const options = { timeoutMs: DEADLINE.login, root: true };
    const { stream, ended, kill } = await shell.start("exec systemd-stdio-bridge", options);
    const why = ended.then((end) =>
      end instanceof SshError
        ? end.message
        : `its D-Bus is gone: ${end.stderr.trim() || `systemd-stdio-bridge ended with ${end.code}`}`,
    );
    try {
      const bus = await SystemBus.over(stream, 0, DEADLINE.daemon, why);
      bus.onGone(kill);
      return await LiveSystemd.#subscribed(bus, filesThrough(shell));
    } catch (error) {
      kill();
      throw error;
    }
  }

  static async #subscribed(bus: SystemBus, files: UnitFiles): Promise<LiveSystemd> {
    const systemd = new LiveSystemd(bus, files);
    systemd.#watchBus();
    const rule = `type='signal',sender='${SYSTEMD}',path_namespace='${MANAGER_PATH}'`;
    await bus.call({ ...daemonCall("AddMatch"), signature: "s", body: [rule] }, DEADLINE.daemon);
    await systemd.#manager("Subscribe", "", []);
    return systemd;
  }

  /** New states of units whose files were read or written here. */
  get changes(): Observable<UnitStatus> {
    return this.#follower.changes;
  }

  /** Failures of these units, and of the jobs that were queued for them here. */
  get failures(): Observable<UnitFailure> {
    return this.#follower.failures;
  }

  /** Calls the listener once, when the bus is gone or no longer replies. */
  onGone(listener: (reason: string) => void): void {
    this.#bus.onGone(listener);
  }

  close(): void {
    this.#bus.close();
  }

  /** Carries out a request of fleetd after all earlier ones. Never rejects: errors are replies. */
  request(request: SystemdRequest): Promise<SystemdReply> {
    const reply = this.#last.then(() => this.#carryOut(request)).catch(failureOf);
    this.#last = reply;
    return reply;
  }

  async #carryOut(request: SystemdRequest): Promise<SystemdReply> {
    switch (request.call) {
      case "write-unit": {
        const path = filePath(request.directory ?? UNIT_FOLDER, request.unit);
        await this.#files.write(path, request.text);
        this.#follower.follow(request.unit);
        if (request.link === true)
          await this.#manager("LinkUnitFiles", "asbb", [[path], true, true]);
        return DONE;
      }
      case "remove-unit":
        return this.#removeUnit(request.unit, request.directory ?? UNIT_FOLDER);
      case "enable":
        return this.#enable(request.unit, request.runtime ?? false);
      case "daemon-reload":
        await this.#manager("Reload", "", []);
        return DONE;
      case "start":
      case "stop": {
        const method = request.call === "start" ? "StartUnit" : "StopUnit";
        this.#follower.awaitJob(request.unit, request.call);
        const [path] = await this.#manager(method, "ss", [request.unit, request.mode]);
        return { ok: true, call: "queued", job: Number(posix.basename(String(path))) };
      }
      case "list-units":
        return { ok: true, call: "units", units: await this.#list(request.units) };
      case "read-units":
        return { ok: true, call: "files", files: await this.#readUnits(request.directory) };
      default:
        throw new BusError(
          "org.freedesktop.DBus.Error.NotSupported",
          `fleetd makes no call ${request.call}`,
        );
    }
  }

  async #readUnits(folder: string): Promise<{ readonly name: string; readonly text: string }[]> {
    const files = await this.#files.readFolder(folder);
    for (const { name } of files) this.#follower.follow(name);
    return files;
  }

  async #removeUnit(unit: string, folder: string): Promise<SystemdReply> {
    const path = filePath(folder, unit);
    await this.#manager("DisableUnitFiles", "asb", [[unit], true]);
    try {
      await this.#manager("ResetFailedUnit", "s", [unit]);
    } catch (error) {
      // A unit that is not loaded has nothing to reset.
      if (!(error instanceof BusError) || error.errorName !== `${SYSTEMD}.NoSuchUnit`) throw error;
    }
    await this.#files.remove(path);
    this.#follower.forget(unit);
    return DONE;
  }

  async #enable(unit: string, runtime: boolean): Promise<SystemdReply> {
    const [carries] = await this.#manager("EnableUnitFiles", "asbb", [[unit], runtime, true]);
    return { ok: true, call: "enabled", carriesInstallInfo: carries === true };
  }

  async #list(units: readonly string[] | undefined): Promise<UnitStatus[]> {
    return statusesOf(
      units === undefined
        ? await this.#manager("ListUnits", "", [])
        : await this.#manager("ListUnitsByNames", "as", [[...units]]),
    );
  }

  #manager(
    member: string,
    signature: string,
    body: readonly unknown[],
  ): Promise<readonly unknown[]> {
    const call = { destination: SYSTEMD, path: MANAGER_PATH, interface: MANAGER, member };
    return this.#bus.call({ ...call, signature, body }, DEADLINE.systemd);
  }

  /** Ends the connection if the bus daemon does not reply. TCP can take much longer to notice. */
  #watchBus(): void {
    const timer = setInterval(() => {
      this.#bus.call(daemonCall("GetId"), DEADLINE.daemon).catch(() => {
        this.#bus.lost(`no reply from its D-Bus within ${DEADLINE.daemon / 1000} s`);
      });
    }, PING_EVERY_MS);
    this.#bus.onGone(() => clearInterval(timer));
  }
}

const DONE: SystemdReply = { ok: true, call: "done" };

function statusesOf([rows]: readonly unknown[]): UnitStatus[] {
  if (!Array.isArray(rows)) throw new Error("systemd returned an invalid list of units");
  return rows.map(readStatus);
}

/**
 * Joins a folder and a file name. Names come from etcd, so a name that leads out of the folder is refused.
 */
function filePath(folder: string, name: string): string {
  if (name === "" || name === "." || name === ".." || /[/\0]/.test(name)) {
    throw new BusError("org.freedesktop.DBus.Error.InvalidArgs", `not a file name: ${name}`);
  }
  return posix.join(folder, name);
}

function failureOf(error: unknown): SystemdReply {
  const message = error instanceof Error ? error.message : String(error);
  const name = error instanceof BusError ? error.errorName : "org.freedesktop.DBus.Error.IOError";
  return { ok: false, error: name, message };
}
