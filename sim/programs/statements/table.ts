import { http } from "./http.js";
import { mongodb } from "./mongodb.js";
import { mysql } from "./mysql.js";
import { postgres } from "./postgres.js";
import type { Protocol } from "./protocol.js";
import { redis } from "./redis.js";

/** The first that recognizes a connection decodes it. */
export const PROTOCOLS = { postgres, mysql, redis, http, mongodb } as const satisfies Readonly<
  Record<string, Protocol>
>;

export type ProtocolName = keyof typeof PROTOCOLS;

export const PROTOCOL_NAMES = Object.keys(PROTOCOLS) as readonly ProtocolName[];
