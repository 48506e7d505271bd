/** A build from the cache is over before this time, and prints nothing. */
const SILENT_MS = 4_000;

/** Shows on standard error that a build goes on. A terminal gets one line that changes, and is erased at the end. */
export class Progress {
  packages = 0;
  #isShown = false;
  readonly #began = Date.now();
  readonly #timer = setInterval(() => this.#show(), 250);

  constructor(private readonly name: string) {}

  end(): void {
    clearInterval(this.#timer);
    if (this.#isShown && process.stderr.isTTY) process.stderr.write("\r\x1b[K");
  }

  #show(): void {
    const { stderr } = process;
    const ms = Date.now() - this.#began;
    if (ms < SILENT_MS) return;
    const line = `Building ${this.name}: ${this.packages} packages in ${Math.round(ms / 1000)} s`;
    if (stderr.isTTY) stderr.write(`\r${line.slice(0, (stderr.columns || 80) - 1)}\x1b[K`);
    else if (!this.#isShown)
      stderr.write(`Building ${this.name}; a first build can take minutes.\n`);
    this.#isShown = true;
  }
}
