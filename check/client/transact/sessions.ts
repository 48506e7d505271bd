/** Calls `transact` with objects in which the module keeps its connections. */
import { inspect } from "node:util";
import type { Step } from "../../../core/clients/transactions/index.js";
import { shortened } from "../../../core/view/index.js";
import type { Server } from "../exchange.js";
import { TIMEOUT_MS } from "../protocols.js";

/** What became of a transaction. */
export type Ending =
  | { readonly outcome: "committed"; readonly lists: readonly (readonly number[] | null)[] }
  | { readonly outcome: "aborted" }
  | { readonly outcome: "unknown"; readonly error: unknown };

/** The methods with which drivers close a connection, the most abrupt one first. */
const CLOSERS = ["destroy", "end", "close", "disconnect"] as const;

export class Sessions {
  readonly #idle = new Map<Server, object[]>();

  /**
   * @param call - the module's `transact`
   * @param giveUp - ends the run without a verdict, for a mistake of the module
   */
  constructor(
    private readonly call: (server: Server, fields: object) => unknown,
    private readonly giveUp: (problem: string) => void,
  ) {}

  async transact(
    server: Server,
    steps: readonly Step[],
    pause = async (): Promise<void> => {},
  ): Promise<Ending> {
    const session = this.#idle.get(server)?.pop() ?? {};
    // The module gets a copy, so that it cannot change what is judged.
    const fields = { session, steps: steps.map((step) => ({ ...step })), pause };
    const calling = (async () => this.call(server, fields))();
    let timer: NodeJS.Timeout | undefined;
    const timeout = new Promise<never>((_, fail) => {
      timer = setTimeout(() => {
        fail(new Error(`no result within ${TIMEOUT_MS / 1000} s`));
        // It may still be connecting.
        void calling.catch(() => {}).then(() => close(session));
      }, TIMEOUT_MS);
    });
    try {
      const ending = this.#endingOf(await Promise.race([calling, timeout]), steps);
      this.#idle.set(server, [...(this.#idle.get(server) ?? []), session]);
      return ending;
    } catch (error) {
      // An open transaction would keep its locks. The server has probably lost the idle connections too.
      for (const each of [session, ...(this.#idle.get(server) ?? [])]) close(each);
      this.#idle.delete(server);
      return { outcome: "unknown", error };
    } finally {
      clearTimeout(timer);
    }
  }

  #endingOf(returned: unknown, steps: readonly Step[]): Ending {
    if (returned === null) return { outcome: "aborted" };
    const refuse = (expected: string): never => {
      const found = shortened(inspect(returned, { breakLength: Number.POSITIVE_INFINITY }), 120);
      const problem = `returned ${found} from transact; expected ${expected}`;
      this.giveUp(problem);
      throw new TypeError(problem);
    };
    if (!Array.isArray(returned) || returned.length !== steps.length)
      return refuse(`null after an abort, or an array with one item for each of its steps`);
    const lists = steps.map(({ op }, i) => {
      if (op === "append") return null;
      // Drivers return large integers as text.
      const list: unknown = returned[i];
      if (Array.isArray(list) && list.every((value) => /^\d+$/.test(String(value))))
        return list.map(Number);
      return refuse(`an array of numbers for the read at index ${i}, and [] for a missing list`);
    });
    return { outcome: "committed", lists };
  }
}

function close(session: object): void {
  for (const connection of Object.values(session).map(Object)) {
    const method = CLOSERS.find((name) => typeof connection[name] === "function");
    // A connection that is already broken may refuse, and holds nothing then.
    if (method !== undefined) void (async () => connection[method]())().catch(() => {});
  }
}
