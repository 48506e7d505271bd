/** The two ends of an import into a service that runs. */

import { Router } from "express";
import * as z from "zod";
import { reasonOf } from "../../live/index.js";
import { fields, HttpProblem, read } from "../../protocols/web/index.js";
import type { PayloadFolder } from "../hosts/index.js";
import type { OperatorPort } from "../port.js";
import { loadUndici } from "../upstream/index.js";
import { type Item, item, type Result, result, type Taker } from "./item.js";
import { takerOf } from "./take.js";

const ITEMS_MAX = 100;

/** A request has at most 1 MiB. */
const BATCH_BYTES_MAX = 500_000;

const batch = z.object({ items: fields.list(item, ITEMS_MAX) });
const reply = z.object({ results: z.array(result) });

/** `POST /import`. It checks no access, so use it only as the `api` of `serveWeb`. */
export function importRoutes(port: OperatorPort, payloads: PayloadFolder | undefined): Router {
  const taker = takerOf(port, payloads);
  return Router().post("/import", async (request, response) => {
    const closed = new AbortController();
    response.on("close", () => closed.abort());
    const take = taker(response.locals.identity.name, closed.signal);
    response.json({ results: await take(read(batch, request.body).items) });
  });
}

/**
 * Sends items to a service, and not through a proxy. It rejects with an `HttpProblem`, whose status is 0 without a reply.
 *
 * @param url - with a slash at the end
 */
export function remoteTaker(url: URL, token: string): Taker {
  return async (items) => {
    const { Agent, request } = await loadUndici();
    // The reply waits until the service has copied a payload.
    const dispatcher = new Agent({ headersTimeout: 0 });
    const headers = { Authorization: `Bearer ${token}`, "Content-Type": "application/json" };
    const results: Result[] = [];
    for (const some of batchesOf(items)) {
      const body = JSON.stringify({ items: some });
      const response = await request(new URL("api/import", url), {
        method: "POST",
        headers,
        body,
        dispatcher,
      }).catch((error) => {
        throw new HttpProblem(0, reasonOf(error));
      });
      const json = await response.body.json().catch(() => null);
      const taken = reply.safeParse(json).data?.results;
      if (taken?.length !== some.length) {
        const message = z.object({ message: z.string() }).safeParse(json).data?.message;
        throw new HttpProblem(response.statusCode, message ?? "no reply of an update service");
      }
      results.push(...taken);
    }
    return results;
  };
}

function* batchesOf(items: readonly Item[]): Generator<Item[]> {
  let [some, bytes]: [Item[], number] = [[], 0];
  for (const one of items) {
    some.push(one);
    bytes += Buffer.byteLength(JSON.stringify(one));
    if (some.length < ITEMS_MAX && bytes < BATCH_BYTES_MAX && one.kind !== "payload") continue;
    yield some;
    [some, bytes] = [[], 0];
  }
  if (some.length > 0) yield some;
}
