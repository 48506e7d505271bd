import { type ChildProcess, spawn } from "node:child_process";
import { accessSync, constants, mkdtempSync } from "node:fs";
import { rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import type { Readable, Writable } from "node:stream";

const NAMES = ["chromium", "chromium-browser", "google-chrome"];

/** Where Chromium is installed; null if it isn't. */
export function findChromium(): string | null {
  const folders = (process.env.PATH ?? "").split(delimiter);
  const files = folders.flatMap((folder) => NAMES.map((name) => join(folder, name)));
  return files.find(isProgram) ?? null;
}

function isProgram(file: string): boolean {
  try {
    accessSync(file, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

const FLAGS = [
  "--headless",
  "--disable-gpu",
  "--disable-quic",
  "--no-first-run",
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-sync",
  "--remote-debugging-pipe",
  // Chromium doesn't start as root otherwise.
  ...(process.getuid?.() === 0 ? ["--no-sandbox"] : []),
];

/** Keys on which Chromium itself acts, with their codes on Windows. */
const KEYS: Readonly<Record<string, { readonly code: number; readonly text?: string }>> = {
  Tab: { code: 9 },
  Enter: { code: 13, text: "\r" },
  Backspace: { code: 8 },
  Escape: { code: 27 },
  " ": { code: 32, text: " " },
};

interface Message {
  readonly id?: number;
  readonly method?: string;
  readonly params?: Readonly<Record<string, unknown>>;
  readonly result?: Readonly<Record<string, unknown>>;
  readonly error?: { readonly message: string };
}

/** A page in Chromium, without a window. It speaks the DevTools protocol over a pipe. */
export class BrowserPage {
  /** Addresses that the page has requested, itself included. */
  readonly requests: string[] = [];
  readonly errors: string[] = [];
  private readonly replies = new Map<number, (message: Message) => void>();
  private readonly loaded: Promise<void>;
  private told: () => void = () => undefined;
  private session: string | undefined;
  private rest = "";
  private last = 0;

  private constructor(
    private readonly browser: ChildProcess,
    private readonly profile: string,
  ) {
    this.loaded = new Promise((resolve) => {
      this.told = resolve;
    });
    const output = browser.stdio[4] as Readable;
    output.setEncoding("utf8").on("data", (text: string) => this.read(text));
  }

  /** Opens an address and waits until it has loaded. */
  static async open(program: string, address: string): Promise<BrowserPage> {
    const profile = mkdtempSync(join(tmpdir(), "orrery-chromium-"));
    const browser = spawn(program, [...FLAGS, `--user-data-dir=${profile}`], {
      stdio: ["ignore", "ignore", "ignore", "pipe", "pipe"],
    });
    const page = new BrowserPage(browser, profile);
    const { targetId } = await page.call("Target.createTarget", { url: "about:blank" });
    const { sessionId } = await page.call("Target.attachToTarget", { targetId, flatten: true });
    page.session = String(sessionId);
    for (const domain of ["Runtime", "Log", "Network", "Page"]) await page.call(`${domain}.enable`);
    await page.call("Page.navigate", { url: address });
    await page.loaded;
    return page;
  }

  /** Returns the value of an expression in the page. Waits for it if it is a promise. */
  async evaluate(expression: string): Promise<unknown> {
    const how = { returnByValue: true, awaitPromise: true };
    const { result, exceptionDetails } = await this.call("Runtime.evaluate", {
      expression,
      ...how,
    });
    if (exceptionDetails !== undefined) throw new Error(JSON.stringify(exceptionDetails));
    return (result as { readonly value?: unknown }).value;
  }

  /** Presses a key by its name in `KeyboardEvent.key`. */
  async press(key: string, hasShift = false): Promise<void> {
    const { code, text = key.length === 1 ? key : undefined } = KEYS[key] ?? {};
    const event = {
      key,
      modifiers: hasShift ? 8 : 0,
      ...(code === undefined ? {} : { windowsVirtualKeyCode: code }),
    };
    await this.call("Input.dispatchKeyEvent", { type: "keyDown", ...event, text });
    await this.call("Input.dispatchKeyEvent", { type: "keyUp", ...event });
  }

  /** Shows the page as a screen of this width does, in pixels. */
  async resize(width: number, isDark = false, height = 800): Promise<void> {
    const screen = { width, height, deviceScaleFactor: 1, mobile: width < 600 };
    await this.call("Emulation.setDeviceMetricsOverride", screen);
    const features = [{ name: "prefers-color-scheme", value: isDark ? "dark" : "light" }];
    await this.call("Emulation.setEmulatedMedia", { features });
    // The page gets its event with the next frame, and observers of sizes run after the callbacks of that frame.
    await this.evaluate(
      "new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))",
    );
  }

  /** Returns a picture of the page from its top to its end, or only of the screen, as PNG. */
  async screenshot(isWhole = true): Promise<Buffer> {
    const { data } = await this.call("Page.captureScreenshot", { captureBeyondViewport: isWhole });
    return Buffer.from(String(data), "base64");
  }

  /** Lets the page save files, into this folder. */
  async downloadTo(downloadPath: string): Promise<void> {
    await this.call("Page.setDownloadBehavior", { behavior: "allow", downloadPath });
  }

  /** Returns what a printer gets, as PDF. */
  async print(): Promise<Buffer> {
    const { data } = await this.call("Page.printToPDF", { printBackground: false });
    return Buffer.from(String(data), "base64");
  }

  async close(): Promise<void> {
    const ended = new Promise((resolve) => this.browser.once("exit", resolve));
    this.browser.kill();
    await ended;
    // Its other processes end a little later.
    await rm(this.profile, { recursive: true, force: true, maxRetries: 20, retryDelay: 100 });
  }

  private call(
    method: string,
    params: Readonly<Record<string, unknown>> = {},
  ): Promise<Readonly<Record<string, unknown>>> {
    const id = ++this.last;
    const message = JSON.stringify({ id, method, params, sessionId: this.session });
    (this.browser.stdio[3] as Writable).write(`${message}\0`);
    return new Promise((resolve, reject) => {
      this.replies.set(id, ({ error, result }) => {
        if (error === undefined) resolve(result ?? {});
        else reject(new Error(`${method}: ${error.message}`));
      });
    });
  }

  private read(text: string): void {
    const messages = (this.rest + text).split("\0");
    this.rest = messages.pop() ?? "";
    for (const message of messages) this.take(JSON.parse(message) as Message);
  }

  private take(message: Message): void {
    const { id, method, params = {} } = message;
    if (id !== undefined) this.replies.get(id)?.(message);
    if (method === "Page.loadEventFired") this.told();
    if (method === "Network.requestWillBeSent") {
      this.requests.push((params.request as { readonly url: string }).url);
    }
    const isPrinted = method === "Runtime.consoleAPICalled" && params.type === "error";
    if (isPrinted || method === "Runtime.exceptionThrown" || method === "Log.entryAdded") {
      this.errors.push(JSON.stringify(params));
    }
  }
}
