import { fromUtf8, gunzip } from "../cloudconfig/index.js";
import { formatPath, type IgnitionConfig, isRefusal, type Resource } from "./config.js";
import { findDuplicates, mergeConfigs } from "./merge.js";
import { parseIgnition } from "./parse.js";
import { ignitionShapes, NEWEST_MINOR } from "./shapes.js";
import { decodeDataUrl, schemeOf } from "./url.js";
import { validateConfig } from "./validate.js";

/** The world around Ignition. */
export interface Network {
  /** What a server answers: contents, an HTTP status, or nothing at all. Undefined if that is unknown. */
  fetch(url: string): readonly number[] | number | "unreachable" | undefined;
  /** Returns the hash of bytes in hexadecimal. */
  digest(algorithm: "sha256" | "sha512", bytes: readonly number[]): string;
}

/** Ends a run of Ignition. It has failed, or waits for ever. */
export class Stop extends Error {
  readonly result: "failed" | "waiting";
  /** Path of the file, directory or link that it was about; "" if none. */
  path = "";
  constructor(detail: string, result: "failed" | "waiting" = "failed") {
    super(detail);
    this.result = result;
  }
}

/** Most bytes of a source after decompression. */
const BYTES_MAX = 16 * 1024 * 1024;

/** Most configs that a config may refer to, directly or not. Ignition has no limit, and would follow a cycle for ever. */
const CONFIGS_MAX = 100;

/** Gets the sources of one run of Ignition. Its methods throw `Stop`. */
export class Fetcher {
  /** Remote sources whose contents are unknown. */
  readonly unknown: { readonly url: string; readonly isConfig: boolean }[] = [];
  readonly #network: Network;
  #givesUp = false;
  #configs = 0;

  constructor(network: Network) {
    this.#network = network;
  }

  /** Returns the contents of a source; null if they are unknown. */
  text({ source = "", compression, verification }: Resource, isConfig = false): string | null {
    const raw = source === "" ? [] : this.#bytes(source);
    if (raw === undefined) {
      if (!this.unknown.some(({ url }) => url === source))
        this.unknown.push({ url: source, isConfig });
      return null;
    }
    const bytes = compression === "gzip" ? gunzip(raw, BYTES_MAX) : raw;
    if (bytes === null) throw new Stop("gzip: invalid data, or more than 16 MiB");
    const [algorithm, expected = ""] = verification?.hash?.split("-") ?? [];
    if (algorithm === "sha256" || algorithm === "sha512") {
      const sum = this.#network.digest(algorithm, bytes);
      if (sum !== expected.toLowerCase()) {
        throw new Stop(`hash verification failed (calculated ${sum} but expected ${expected})`);
      }
    }
    return fromUtf8(bytes);
  }

  #bytes(url: string): readonly number[] | undefined {
    if (schemeOf(url) === "data") {
      const bytes = decodeDataUrl(url);
      if (typeof bytes === "string") throw new Stop(bytes);
      return bytes;
    }
    const answer = this.#network.fetch(url);
    if (answer === undefined || typeof answer === "object") return answer;
    if (answer === 404) throw new Stop(`GET ${url}: resource not found`);
    if (answer !== "unreachable" && answer < 500) throw new Stop(`GET ${url}: status ${answer}`);
    if (this.#givesUp) throw new Stop(`GET ${url}: unable to fetch resource in time`);
    throw new Stop(
      `GET ${url}: ${answer === "unreachable" ? "no answer" : `status ${answer}`}`,
      "waiting",
    );
  }

  /** Returns a config after `replace` and `merge`, with the additions merged last. Unknown configs are left out. */
  render(config: IgnitionConfig, additions: readonly IgnitionConfig[]): IgnitionConfig {
    const all = [config, ...additions].map((each) => this.#render(each)).reduce(mergeConfigs);
    const problem = [
      ...validateConfig(all, NEWEST_MINOR),
      ...findDuplicates(ignitionShapes(NEWEST_MINOR), all),
    ].find(isRefusal);
    if (problem === undefined) return all;
    throw new Stop(
      `the merged config is not valid: ${formatPath(problem.path ?? [])}: ${problem.text}`,
    );
  }

  /** Depth first (internal/exec/config_fetcher.go). */
  #render(config: IgnitionConfig): IgnitionConfig {
    const { timeouts, config: { replace, merge = [] } = {} } = config.ignition ?? {};
    if (timeouts?.httpTotal !== undefined) this.#givesUp = timeouts.httpTotal > 0;
    if (replace?.source !== undefined) return this.#render(this.#config(replace));
    return merge.reduce((all, each) => mergeConfigs(all, this.#render(this.#config(each))), config);
  }

  #config(reference: Resource): IgnitionConfig {
    if (++this.#configs > CONFIGS_MAX) {
      throw new Stop(`more than ${CONFIGS_MAX} configs refer to each other`, "waiting");
    }
    const text = this.text(reference, true);
    if (text === null) return {};
    const { config, messages } = parseIgnition(text);
    if (config !== null) return config;
    const { source = "" } = reference;
    const name = source.startsWith("data:") ? "an embedded config" : `the config ${source}`;
    throw new Stop(`${name} is not valid: ${messages.find(isRefusal)?.text}`);
  }
}
