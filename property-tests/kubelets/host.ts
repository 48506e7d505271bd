import { existsSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { send } from "../../adapters/protocols/web/testing/client.js";
import { checkIn } from "../../adapters/update-service/testing/served.js";
import { until } from "../live/until.js";

/** The release that breaks the DaemonSet `agent`. */
export const BAD_RELEASE = "3.0.0";

/** Plays update_engine and the reboot timer for a node of the lab. */
export class Host {
  version = "1.0.0";
  #installed: string | undefined;
  readonly #url: string;
  readonly #id: string;
  readonly #disk: string;

  /** @param work - the lab's folder */
  constructor(url: string, work: string, number: number) {
    this.#url = url;
    this.#id = String(number).padStart(32, "0");
    this.#disk = join(work, `node-${number}`);
  }

  /** Checks for a release, or asks for the reboot into one. */
  async act(): Promise<void> {
    if (this.#installed === undefined) await this.#install();
    else if (await this.#ask("pre-reboot")) await this.#boot(this.#installed);
  }

  async #install(): Promise<void> {
    const [service, own] = [{ url: this.#url }, { version: this.version, bootId: this.version }];
    this.#installed = /<manifest version="(.+?)"/.exec(await checkIn(service, this.#id, own))?.[1];
    if (this.#installed === undefined) return;
    await checkIn(service, this.#id, {
      ...own,
      updateCheck: false,
      events: [{ type: 3, result: 1 }],
    });
  }

  async #boot(version: string): Promise<void> {
    if (version === BAD_RELEASE) writeFileSync(join(this.#disk, "lib/agent/broken"), "");
    rmSync(join(this.#disk, "on"));
    await until(20, "the boot", () => existsSync(join(this.#disk, "on")));
    [this.version, this.#installed] = [version, undefined];
    await this.#ask("steady-state");
  }

  async #ask(purpose: string): Promise<boolean> {
    const body = { client_params: { id: this.#id, group: "default" } };
    const headers = { "fleet-lock-protocol": "true" };
    return (await send(this.#url, `POST /v1/${purpose}`, { body, headers })).status === 200;
  }
}
