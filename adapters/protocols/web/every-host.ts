/** Replies about all hosts. They are made in slices, because hosts that check meanwhile must not wait for seconds. */

import type { ServerResponse } from "node:http";
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { setImmediate } from "node:timers/promises";
import {
  csvLines,
  type HostIds,
  type HostRow,
  type Instant,
  idsOf,
} from "../../../core/dashboard/index.js";

const SLICE_ITEMS = 500;

export const timeText = (at: Instant): string => new Date(at / 1_000).toISOString();

async function* slicesOf<Item>(items: Iterable<Item>): AsyncIterable<Item[]> {
  let slice: Item[] = [];
  for (const item of items) {
    if (slice.push(item) < SLICE_ITEMS) continue;
    yield slice;
    slice = [];
    await setImmediate();
  }
  yield slice;
}

export async function readIds(rows: Iterable<HostRow>): Promise<HostIds> {
  const hosts: Pick<HostRow, "appId" | "id">[] = [];
  for await (const slice of slicesOf(rows))
    hosts.push(...slice.map(({ appId, id }) => ({ appId, id })));
  return idsOf(hosts);
}

export async function sendCsv(response: ServerResponse, rows: Iterable<HostRow>): Promise<void> {
  response.setHeader("Content-Type", "text/csv; charset=utf-8");
  response.setHeader("Content-Disposition", 'attachment; filename="hosts.csv"');
  const texts = Readable.from(slicesOf(csvLines(rows, timeText))).map((lines) => lines.join(""));
  await pipeline(texts, response).catch((error: NodeJS.ErrnoException) => {
    // The reader has gone.
    if (error.code !== "ERR_STREAM_PREMATURE_CLOSE") throw error;
  });
}
