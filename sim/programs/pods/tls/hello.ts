/** The first message of each side. See RFC 8446, section 4.1. */
import { createHash } from "node:crypto";
import { keyShares } from "./key-shares.js";
import { KeySchedule, SUITES, TLS_1_2 } from "./secrets.js";
import { EMPTY, Fields, Malformed, uint, vector } from "./wire.js";

const TLS_1_3 = 0x0304;
const RANDOM_BYTES = 32;
const RETRY_RANDOM = createHash("sha256").update("HelloRetryRequest").digest();

const EXTENSION = {
  serverName: 0,
  groups: 10,
  pointFormats: 11,
  signatures: 13,
  protocols: 16,
  versions: 43,
  keyShare: 51,
} as const;

/** ECDHE with GCM, ChaCha20 or CBC, as Go offers by default. So a server of TLS 1.2 agrees only if it would with a real kubelet. */
const SUITES_OF_1_2 = [
  0xc02b, 0xc02f, 0xc02c, 0xc030, 0xcca9, 0xcca8, 0xc009, 0xc013, 0xc00a, 0xc014,
];

/** ECDSA, RSA-PSS and RSA, each with three hashes, and Ed25519. */
const SIGNATURES = [0x0403, 0x0503, 0x0603, 0x0804, 0x0805, 0x0806, 0x0401, 0x0501, 0x0601, 0x0807];

const codes = (width: number, values: Iterable<number>): Buffer =>
  vector(width, ...[...values].map((value) => uint(2, value)));

const extension = (type: number, body: Buffer): Buffer =>
  Buffer.concat([uint(2, type), vector(2, body)]);

/** The body of a ClientHello. @param serverName - null if the server is dialled by its address */
export function clientHello(serverName: string | null): Buffer {
  const shares = [...keyShares()].flatMap(([group, { publicKey }]) => [
    uint(2, group),
    vector(2, publicKey),
  ]);
  const extensions = [
    extension(EXTENSION.groups, codes(2, keyShares().keys())),
    extension(EXTENSION.pointFormats, vector(1, uint(1, 0))),
    extension(EXTENSION.signatures, codes(2, SIGNATURES)),
    extension(EXTENSION.protocols, vector(2, vector(1, Buffer.from("http/1.1")))),
    extension(EXTENSION.versions, codes(1, [TLS_1_3, TLS_1_2])),
    extension(EXTENSION.keyShare, vector(2, ...shares)),
  ];
  if (serverName !== null) {
    const names = vector(2, uint(1, 0), vector(2, Buffer.from(serverName)));
    extensions.push(extension(EXTENSION.serverName, names));
  }
  const [random, session, noCompression] = [Buffer.alloc(RANDOM_BYTES), EMPTY, uint(1, 0)];
  return Buffer.concat([
    uint(2, TLS_1_2),
    random,
    vector(1, session),
    codes(2, [...SUITES.keys(), ...SUITES_OF_1_2]),
    vector(1, noCompression),
    vector(2, ...extensions),
  ]);
}

/** What a server has chosen. `obsolete` is a version before 1.2, and `retry` a HelloRetryRequest. */
export type ServerHello =
  | { readonly kind: "1.3"; readonly schedule: KeySchedule }
  | { readonly kind: "1.2" | "obsolete" | "retry" };

/** @throws Malformed */
export function readServerHello(body: Buffer): ServerHello {
  const fields = new Fields(body);
  if (fields.uint(2) < TLS_1_2) return { kind: "obsolete" };
  if (fields.bytes(RANDOM_BYTES).equals(RETRY_RANDOM)) return { kind: "retry" };
  fields.vector(1); // The session.
  const suite = SUITES.get(fields.uint(2));
  fields.uint(1); // The compression.
  const extensions = extensionsIn(fields.isAtEnd ? EMPTY : fields.vector(2));
  if (!extensions.has(EXTENSION.versions)) return { kind: "1.2" };
  if (suite === undefined) throw new Malformed();
  const shared = sharedSecret(extensions.get(EXTENSION.keyShare) ?? EMPTY);
  return { kind: "1.3", schedule: new KeySchedule(suite, shared) };
}

function extensionsIn(bytes: Buffer): Map<number, Buffer> {
  const fields = new Fields(bytes);
  const extensions = new Map<number, Buffer>();
  while (!fields.isAtEnd) extensions.set(fields.uint(2), fields.vector(2));
  return extensions;
}

function sharedSecret(serverShare: Buffer): Buffer {
  const fields = new Fields(serverShare);
  const own = keyShares().get(fields.uint(2));
  if (own === undefined) throw new Malformed();
  try {
    return own.secretWith(fields.vector(2));
  } catch {
    throw new Malformed();
  }
}
