import { type Command, Option } from "commander";
import type { DashboardSource } from "../../adapters/protocols/web/index.js";

/** Values of the options that {@link webOptions} adds. */
export interface WebFlags {
  readonly web?: true;
  readonly webListen?: string;
  readonly webCert?: string;
  readonly webKey?: string;
}

/** Adds `--web` and the options that go with it. @param shows - what the page shows, such as "the cluster" */
export function webOptions(command: Command, shows: string): Command {
  const implying = (flags: string, help: string): Option =>
    new Option(flags, help).implies({ web: true });
  return command
    .option("--web", `show ${shows} in a browser; prints a link with a token`)
    .addOption(
      implying(
        "--web-listen <address>",
        "HOST:PORT or PORT of --web (default: a free port on 127.0.0.1)",
      ),
    )
    .addOption(implying("--web-cert <file>", "serve --web over TLS with this certificate (PEM)"))
    .addOption(implying("--web-key <file>", "key of --web-cert (PEM)"));
}

export interface Dashboard {
  /** With an admin's token. */
  readonly link: string;
  close(): Promise<void>;
}

/**
 * Serves the web interface, and prints its link to standard error. The token in the link is only kept in memory.
 *
 * @throws FlagError
 */
export async function openDashboard(source: DashboardSource, flags: WebFlags): Promise<Dashboard> {
  const { openWithLink } = await import("./listen.js");
  return openWithLink(source, placeFlags(flags));
}

const placeFlags = ({ webListen = "0", webCert, webKey }: WebFlags) => ({
  listen: { flag: "--web-listen", value: webListen },
  cert: { flag: "--web-cert", value: webCert },
  key: { flag: "--web-key", value: webKey },
});
