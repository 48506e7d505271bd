import http, { Agent, type ClientRequest, ServerResponse } from "node:http";
import { type Process, swap } from "../runtime/index.js";

/** Returns a function that gives each process a value of its own. */
export function perProcess<Value>(create: () => Value): (process: Process) => Value {
  const values = new WeakMap<Process, Value>();
  return (process) => values.getOrInsertComputed(process, create);
}

/** Node's own `node:http` runs on the simulated sockets. This separates what it shares within a thread. */
export function installHttp(): void {
  const { addRequest, getName } = Agent.prototype as Agent & {
    addRequest(request: ClientRequest, options: object): void;
    getName(options: object): string;
  };
  const agentOf = perProcess(() => new Agent({ keepAlive: true, timeout: 5_000 }));
  swap(http.globalAgent, "addRequest", (process, request: ClientRequest, options: object) =>
    addRequest.call(agentOf(process), request, options),
  );
  // A package may keep an agent in a variable, which all processes share. Each gets its own sockets from it.
  let processes = 0;
  const numberOf = perProcess(() => ++processes);
  swap(Agent.prototype, "getName", function (this: Agent, process, options: object) {
    return `${getName.call(this, options)}:${numberOf(process)}`;
  });
  // Node takes the header Date from the real clock.
  const storeHeader = Reflect.get(ServerResponse.prototype, "_storeHeader");
  swap(
    ServerResponse.prototype,
    "_storeHeader",
    function (this: ServerResponse, _, statusLine: string, headers: object | null) {
      const names = Array.isArray(headers) ? headers.flat() : Object.keys(headers ?? {});
      const isWanted = this.sendDate && !names.some((name) => /^date$/i.test(name));
      this.sendDate = false;
      const date = isWanted ? `Date: ${new Date().toUTCString()}\r\n` : "";
      return storeHeader.call(this, statusLine + date, headers);
    },
  );
}
