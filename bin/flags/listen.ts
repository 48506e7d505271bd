import { createPrivateKey, X509Certificate } from "node:crypto";
import { hostname, userInfo } from "node:os";
import { createSecureContext } from "node:tls";
import {
  type Certificate,
  type DashboardSource,
  memoryToken,
  serveWeb,
  type WebOptions,
  type WebServer,
} from "../../adapters/protocols/web/index.js";
import { reportError } from "../../adapters/terminal/index.js";
import { printable } from "../../core/view/index.js";
import { dashboardAssets } from "../../viz/dashboard/index.js";
import { FlagError, readFileFlag, refuse } from "./live.js";

interface Given<Value = string | undefined> {
  readonly flag: string;
  readonly value: Value;
}

/** The options that say where to listen. Commands have different names for them. */
interface PlaceFlags {
  readonly listen: Given<string>;
  readonly cert: Given;
  readonly key: Given;
}

/** Where and how to listen. */
export interface Place extends Pick<WebOptions, "listen" | "tls"> {
  readonly flags: PlaceFlags;
}

/** @throws FlagError */
export function readPlace(flags: PlaceFlags): Place {
  return { flags, listen: readAddress(flags.listen), tls: readCertificate(flags) };
}

function readAddress({ flag, value }: Given<string>): Place["listen"] {
  const [, v6, name, port] = /^(?:(?:\[([\da-f:.]+)\]|([\w.-]+)):)?(\d{1,5})$/i.exec(value) ?? [];
  if (port === undefined || Number(port) > 65_535) {
    const advice = "Write 8000 for loopback, and 0.0.0.0:8000 or [::]:8000 for all addresses";
    refuse("E_FLAG", flag, JSON.stringify(value), "HOST:PORT or PORT", advice);
  }
  return { host: v6 ?? name ?? "127.0.0.1", port: Number(port) };
}

function readCertificate({ cert, key }: PlaceFlags): Certificate | undefined {
  if (cert.value === undefined && key.value === undefined) return undefined;
  if (cert.value === undefined || key.value === undefined) {
    const [given, other] = cert.value === undefined ? [key, cert] : [cert, key];
    refuse(
      "E_FLAG",
      given.flag,
      `no ${other.flag}`,
      "a certificate and its key",
      `Add ${other.flag}`,
    );
  }
  const files = {
    cert: readFileFlag(cert.flag, cert.value),
    key: readFileFlag(key.flag, key.value),
  };
  const parse = <T>({ flag, value }: Given, expected: string, attempt: () => T): T => {
    try {
      return attempt();
    } catch (error) {
      const reason = error instanceof Error && "reason" in error ? ` (${error.reason})` : "";
      const advice = `Check that ${cert.flag} and ${key.flag} name the right files`;
      return refuse("E_FLAG", flag, `something else in ${value}${reason}`, expected, advice);
    }
  };
  const leaf = parse(cert, "a certificate in PEM", () => new X509Certificate(files.cert));
  const secret = parse(key, "a private key in PEM, without a passphrase", () =>
    createPrivateKey({ key: files.key, passphrase: "" }),
  );
  if (!leaf.checkPrivateKey(secret)) {
    const found = `the key of another certificate in ${key.value}`;
    refuse("E_FLAG", key.flag, found, `the key of ${cert.value}`, "Use files that belong together");
  }
  parse(cert, "a certificate in PEM that TLS can use", () => createSecureContext(files));
  if (Date.parse(leaf.validTo) < Date.now()) {
    console.error(
      printable(`warning: the certificate in ${cert.value} expired on ${leaf.validTo}`),
    );
  }
  return files;
}

/** Reads the certificate again. If the files are wrong, says so and keeps the old one. */
export function renewCertificate(server: WebServer, { flags }: Place): void {
  try {
    const certificate = readCertificate(flags);
    if (certificate === undefined) return;
    server.renew(certificate);
    console.error(printable(`read the certificate in ${flags.cert.value} again`));
  } catch (error) {
    if (!(error instanceof FlagError)) throw error;
    console.error(`${error.message}\nThe previous certificate stays in use.`);
  }
}

/** By the system's code: what was found, and what to do. */
const LISTEN_PROBLEMS: Readonly<Record<string, readonly [string, string]>> = {
  EADDRINUSE: ["is in use", "Stop the program that has it, or choose another port"],
  EACCES: ["this user may not open", "Choose a port from 1024 on"],
  EADDRNOTAVAIL: ["is no address of this machine", "Use 0.0.0.0 for all of its addresses"],
  ENOTFOUND: ["has an unknown name", "Use an IP address of this machine"],
};

/** Starts the server. Its `url` is one that a browser can open. @throws FlagError */
export async function listenAt(
  { flags, listen, tls }: Place,
  options: Omit<WebOptions, "listen" | "tls" | "assets" | "onError">,
): Promise<WebServer> {
  const assets = dashboardAssets();
  const server = await serveWeb({ ...options, listen, tls, assets, onError: reportError }).catch(
    (error: NodeJS.ErrnoException) => {
      if (error.syscall === undefined) throw error;
      const other = [`cannot be opened (${error.code})`, "Choose another one"] as const;
      const [problem, advice] = LISTEN_PROBLEMS[error.code ?? ""] ?? other;
      const found = `${listen.host}:${listen.port}, which ${problem}`;
      return refuse("E_FLAG", flags.listen.flag, found, "an address to listen on", advice);
    },
  );
  if (!server.isLoopback && tls === undefined) {
    console.error(
      `warning: tokens cross the network unencrypted on ${server.url}. Add ${flags.cert.flag} and ${flags.key.flag}, or listen on loopback behind a proxy with TLS.`,
    );
  }
  return { ...server, url: server.url.replace(/(?<=\/\/)(0\.0\.0\.0|\[::\])(?=:)/, hostname()) };
}

/** See `openDashboard`. */
export async function openWithLink(
  source: DashboardSource,
  flags: PlaceFlags,
): Promise<{ readonly link: string; close(): Promise<void> }> {
  const tokens = memoryToken({ name: userName(), role: "admin" });
  const { url, close } = await listenAt(readPlace(flags), { source, tokens });
  const link = `${url}/#token=${tokens.token}`;
  console.error(`web interface: ${link}`);
  return { link, close };
}

function userName(): string {
  try {
    return userInfo().username;
  } catch {
    // A container may run as a user that has no name.
    return "admin";
  }
}
