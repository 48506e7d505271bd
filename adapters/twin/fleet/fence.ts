import { randomBytes } from "node:crypto";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import {
  type RemoteProcess,
  SshError,
  type StreamingShell,
  shellWord,
} from "../../clients/ssh/index.js";

/** How long a unit may take to stop before it is killed. */
const GRACE_S = 10;

/** The watcher looks once a second, twice in a row, and the host's time is read in whole seconds. */
const SLACK_S = 3;

/** Limit for the login and for starting the watcher, which both wait for a daemon-reload. */
const START_MS = 120_000;
const RELEASE_MS = 5_000;

const FOLDER = "/run/orrery-fence";
const SERVICE = "orrery-fence.service";

/** Both scripts hold the lock while they use the file `lease`: a token, and the uptime at which it ends. */
const COMMON = `cd ${FOLDER} && exec 9>lock || exit
look() { owner=; until=0; [ ! -e lease ] || read -r owner until <lease; read -r now _ </proc/uptime; now=\${now%.*}; }`;

/** Stops all but the global units once the lease has ended. It needs no connection. */
const WATCHER = `${COMMON}
each() { for f in "$units"/*; do
  [ ! -f "$f" ] || grep -qiE '^ *Global *= *(true|yes|on|t|1) *$' "$f" || systemctl "$@" -- "\${f##*/}" 2>/dev/null
done; }
units=$1
while sleep 1; do
  flock 9; look
  if [ -n "$owner" ] && [ $now -ge $until ]; then
    each stop --no-block
    if [ $now -ge $((until + ${GRACE_S})) ]; then
      each kill --signal=KILL; rm lease; echo "orrery drive was silent for too long; stopped its units"
    fi
  fi
  flock -u 9
done`;

/** Removes a fence that an earlier driver left. */
export const REMOVE_FENCE = `[ ! -e ${FOLDER} ] || { rm -f ${FOLDER}/lease; systemctl stop ${SERVICE}; true; }`;

function session(units: string): string {
  return `trap '' PIPE; mkdir -p ${FOLDER}; ${COMMON}
token=${randomBytes(8).toString("hex")}; held=
watch() {
  systemctl is-active --quiet ${SERVICE} && return
  printf %s ${shellWord(WATCHER)} >watch
  systemd-run --quiet --collect --unit=${SERVICE} --description='Fence of orrery drive' -p Restart=always \\
    /bin/sh ${FOLDER}/watch ${shellWord(units)}
}
flock 9 && watch && flock -u 9 || exit
while read -r word value; do
  flock 9; look
  if [ "$word" = bye ]; then
    [ -n "$owner" ] && [ "$owner" != $token ] || { ${REMOVE_FENCE}; }
    exit 0
  fi
  if [ -n "$held" ] && { [ "$owner" != $token ] || [ $now -ge $until ]; }; then
    echo "it has stopped the units, or another drive has taken it" >&2; exit 1
  fi
  if [ "$word" = until ]; then
    { [ -n "$held" ] || watch; } && echo "$token $value" >lease~ && mv lease~ lease || exit
    held=1
  fi
  flock -u 9
  [ -z "$word" ] || echo $now
done`;
}

/** Settings of a fence. */
export interface FenceOptions {
  /** Folder of fleet's unit files. */
  readonly units: string;
  /** How long the host keeps its units without word from the driver. */
  readonly leaseS: number;
  /** Called before each renewal: without a further one, no unit runs on the host after this time. */
  readonly renewing: (stoppedInMs: number) => void;
}

/**
 * A dead man's switch on a host: a transient service that stops fleet's units unless its lease is renewed.
 *
 * A renewal names the end of the lease in the host's uptime, counted from a reading that has already arrived
 * here. So a renewal that is delayed cannot make the lease last longer than the driver assumes. When the
 * driver ends, even by SIGKILL, the fence is removed, because nothing moves the units then.
 */
export class Fence {
  readonly #remote: RemoteProcess;
  readonly #lines: AsyncIterator<string>;
  readonly #options: FenceOptions;
  /** Resolves to the reason when the lease is no longer renewed. */
  readonly ended: Promise<string>;

  private constructor(remote: RemoteProcess, options: FenceOptions) {
    this.#remote = remote;
    this.#options = options;
    this.#lines = createInterface({ input: remote.stream })[Symbol.asyncIterator]();
    this.ended = remote.ended.then((end) =>
      end instanceof SshError ? end.message : `its fence failed: ${end.stderr.trim() || end.code}`,
    );
  }

  /** Resolves once the host has its first lease. @throws Error with a message for users */
  static async raise(shell: StreamingShell, options: FenceOptions): Promise<Fence> {
    const script = session(options.units);
    const remote = await shell.start(script, { timeoutMs: START_MS, root: true, farewell: "bye" });
    const fence = new Fence(remote, options);
    const timer = setTimeout(remote.kill, START_MS);
    const isRaised = await fence.#renew();
    clearTimeout(timer);
    if (!isRaised) throw new Error(await fence.ended);
    void fence.#keep();
    return fence;
  }

  /** Removes the fence, and leaves the units running. False if the host did not confirm it. */
  async release(): Promise<boolean> {
    this.#remote.stream.end();
    const timer = setTimeout(this.#remote.kill, RELEASE_MS);
    const end = await this.#remote.ended;
    clearTimeout(timer);
    return !(end instanceof SshError) && end.code === 0;
  }

  async #keep(): Promise<void> {
    do await sleep(this.#options.leaseS * 100, null, { ref: false });
    while (await this.#renew());
  }

  async #renew(): Promise<boolean> {
    const { leaseS, renewing } = this.#options;
    const uptime = await this.#ask("time");
    if (uptime === null) return false;
    renewing((leaseS + GRACE_S + SLACK_S) * 1000);
    return (await this.#ask(`until ${uptime + leaseS}`)) !== null;
  }

  /** Returns the host's uptime in seconds; null if the script has ended. */
  async #ask(line: string): Promise<number | null> {
    if (!this.#remote.stream.writable) return null;
    this.#remote.stream.write(`${line}\n`);
    const reply = await this.#lines.next();
    if (reply.done === true) return null;
    if (/^\d+$/.test(reply.value)) return Number(reply.value);
    this.#remote.kill();
    return null;
  }
}
