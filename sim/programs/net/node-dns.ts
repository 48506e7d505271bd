import dns, { type LookupOptions } from "node:dns";
import { isIP } from "node:net";
import { type Process, swap } from "../runtime/index.js";
import { LOOPBACK, ProgramNetwork } from "./network.js";

/** libuv's error number for a name without an address. */
const EAI_NONAME = -3008;

/**
 * Answers `dns.lookup` with the hosts of the simulation. Node's own function gets the address in place of the name. It then
 * asks no resolver, but still checks the options and shapes the result.
 */
export function installDns(): void {
  const withCallback = dns.lookup as (...given: unknown[]) => unknown;
  const withPromise = dns.promises.lookup as (...given: unknown[]) => Promise<unknown>;
  swap<unknown[]>(
    dns,
    "lookup",
    (process, name: unknown, ...rest: unknown[]) => {
      if (!needsResolver(name)) return withCallback(name, ...rest);
      const { ip, error } = answer(process, name, rest[0]);
      const delayed = rest.map((given) => {
        if (typeof given !== "function") return given;
        return (...result: unknown[]) => setImmediate(() => given(...(error ? [error] : result)));
      });
      return withCallback(ip, ...delayed);
    },
    () => true,
  );
  swap<unknown[]>(
    dns.promises,
    "lookup",
    (process, name: unknown, options: unknown) => {
      if (!needsResolver(name)) return withPromise(name, options);
      const { ip, error } = answer(process, name, options);
      return withPromise(ip, options).then(async (result) => {
        await new Promise((resolve) => setImmediate(resolve));
        if (error) throw error;
        return result;
      });
    },
    () => true,
  );
}

function needsResolver(name: unknown): name is string {
  return typeof name === "string" && name !== "" && isIP(name) === 0;
}

/** Only loopback has an IPv6 address. Fails the run and throws if the simulation has no such host. */
function answer(process: Process, name: string, options: unknown): { ip: string; error?: Error } {
  const ip = ProgramNetwork.of(process).find(process, name)?.ip;
  if (ip === undefined) throw process.refuse(`dns.lookup of ${name}`);
  const family: unknown = (options as LookupOptions | undefined)?.family ?? options;
  if (family !== 6 && family !== "IPv6") return { ip };
  if (ip === LOOPBACK) return { ip: "::1" };
  const fields = { errno: EAI_NONAME, code: "ENOTFOUND", syscall: "getaddrinfo", hostname: name };
  return { ip, error: Object.assign(new Error(`getaddrinfo ENOTFOUND ${name}`), fields) };
}
