import type { Request, Response } from "express";
import * as z from "zod";
import type { Micros } from "../../../core/kernel/index.js";
import type { Application } from "../../../core/models/update/index.js";
import type { AppRecord, Change, ServerState } from "../../../core/operate/update-server/index.js";
import { fields, HttpProblem, problemOf, read } from "../../protocols/web/index.js";
import type { OperatorPort } from "../port.js";
import { utcOf } from "../utc.js";

/** `answer` returns the body of the response, or nothing for status 204. It may also send the response itself. */
export type Route = readonly [
  method: "get" | "post" | "put" | "delete",
  path: string,
  answer: (call: Call, response: Response) => unknown,
];

/** An object in a response. */
export type Json = Readonly<Record<string, unknown>>;

/** An application, with what the service that decides about updates has of it. */
export interface App extends Readonly<AppRecord> {
  readonly id: string;
  readonly service: Application;
}

const paging = z.object({
  page: fields.digits(fields.count.optional()),
  perpage: fields.digits(fields.count.optional()),
});

/** Hosts wait while a page is written. */
const PAGE_ITEMS_MAX = 10_000;

/** One request of a script. Methods throw an `HttpProblem`. */
export class Call {
  readonly #port: OperatorPort;
  readonly #request: Request;
  readonly #author: string;
  readonly now: Micros;

  constructor(port: OperatorPort, request: Request, author: string) {
    this.#port = port;
    this.#request = request;
    this.#author = author;
    this.now = port.now();
  }

  get state(): ServerState {
    return this.#port.state;
  }

  /** Returns a part of the path. */
  part(
    name: "app" | "group" | "channel" | "package" | "instance" | "rollout" | "version" | "name",
  ): string {
    return String(this.#request.params[name]);
  }

  body<T>(schema: z.ZodType<T>): T {
    return read(schema, this.#request.body ?? {});
  }

  query<T>(schema: z.ZodType<T>): T {
    return read(schema, this.#request.query);
  }

  time(at: Micros): string {
    return utcOf(this.state, at);
  }

  /** The oldest first. */
  apps(): App[] {
    const { apps, service } = this.state;
    return [...apps].map(([id, record]) => ({
      ...record,
      id,
      service: lookUp(service.applications, "application", id),
    }));
  }

  /** Finds an application by its id or its product id. Case and braces don't matter. */
  app(name: string = this.part("app")): App {
    const plain = name.replace(/^\{(.*)\}$/, "$1").toLowerCase();
    const isNamed = ({ id, spec }: App): boolean =>
      id === plain || spec.productId?.toLowerCase() === plain;
    return this.apps().find(isNamed) ?? missing("application", name);
  }

  async change(change: Change): Promise<void> {
    const result = await this.#port.ask({ kind: "change", change, author: this.#author });
    if (!result.ok) throw problemOf(result);
  }

  /** Returns the page that the query asks for. Pages count from 1, and 0 stands for the default. */
  slice<T>(all: readonly T[], defaultSize = 10): { items: T[]; page: number; pages: number } {
    const query = this.query(paging);
    const [page, size] = [query.page || 1, query.perpage || defaultSize];
    const items = all.slice((page - 1) * size, page * size);
    if (items.length > PAGE_ITEMS_MAX) {
      const problem = `found a page of ${items.length} items; expected at most ${PAGE_ITEMS_MAX}`;
      throw new HttpProblem(400, `perpage: ${problem}. Ask for several pages.`);
    }
    return { items, page, pages: Math.max(1, Math.ceil(all.length / size)) };
  }

  /** Returns the place of that page, for a list that is too long to be made whole. */
  window(): { offset: number; limit: number } {
    const query = this.query(
      paging.extend({ perpage: fields.digits(fields.whole(0, PAGE_ITEMS_MAX).optional()) }),
    );
    const limit = query.perpage || 10;
    return { offset: ((query.page || 1) - 1) * limit, limit };
  }

  /** Returns that page in the form of most of Nebraska's lists. */
  page<T>(key: string, all: readonly T[], write: (item: T) => Json): Json {
    const { items } = this.slice(all);
    return { totalCount: all.length, count: items.length, [key]: items.map(write) };
  }
}

/** @throws HttpProblem with status 404 */
export function missing(what: string, id: string): never {
  throw new HttpProblem(404, `There is no ${what} with the id ${JSON.stringify(id)}.`);
}

/** @throws HttpProblem with status 404 */
export function lookUp<T>(all: ReadonlyMap<string, T>, what: string, id: string): T {
  return all.get(id) ?? missing(what, id);
}
