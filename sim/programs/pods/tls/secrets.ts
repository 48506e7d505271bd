/** The key schedule of TLS 1.3, and the protection of its records. See RFC 8446, sections 7 and 5.2. */
import {
  type CipherGCMTypes,
  createCipheriv,
  createDecipheriv,
  createHash,
  createHmac,
} from "node:crypto";
import { EMPTY, type Frame, Malformed, uint, vector } from "./wire.js";

export const RECORD = { changeCipherSpec: 20, alert: 21, handshake: 22, data: 23 } as const;
/** Records of TLS 1.3 carry this version too. */
export const TLS_1_2 = 0x0303;

const NONCE_BYTES = 12;
const TAG_BYTES = 16;

export interface Suite {
  readonly cipher: CipherGCMTypes;
  readonly keyBytes: number;
  readonly hash: string;
}

/** By their numbers. */
export const SUITES: ReadonlyMap<number, Suite> = new Map([
  [0x1301, { cipher: "aes-128-gcm", keyBytes: 16, hash: "sha256" }],
  [0x1302, { cipher: "aes-256-gcm", keyBytes: 32, hash: "sha384" }],
  // It is used exactly as GCM is, but Node's types have no overload for both.
  [0x1303, { cipher: "chacha20-poly1305" as CipherGCMTypes, keyBytes: 32, hash: "sha256" }],
]);

const digest = ({ hash }: Suite, bytes: Buffer): Buffer => createHash(hash).update(bytes).digest();

/** Also HKDF-Extract. */
const hmac = ({ hash }: Suite, key: Buffer, bytes: Buffer): Buffer =>
  createHmac(hash, key).update(bytes).digest();

/** HKDF-Expand-Label. No result is longer than the secret, so one round is enough. */
function expand(
  suite: Suite,
  secret: Buffer,
  label: string,
  { context = EMPTY, length = secret.length } = {},
): Buffer {
  const info = [uint(2, length), vector(1, Buffer.from(`tls13 ${label}`)), vector(1, context)];
  return hmac(suite, secret, Buffer.concat([...info, uint(1, 1)])).subarray(0, length);
}

/** The keys of one direction, with the number of its next record. */
export class TrafficKeys {
  #sequence = 0;
  readonly #key: Buffer;
  readonly #iv: Buffer;

  constructor(
    private readonly suite: Suite,
    private readonly secret: Buffer,
  ) {
    this.#key = expand(suite, secret, "key", { length: suite.keyBytes });
    this.#iv = expand(suite, secret, "iv", { length: NONCE_BYTES });
  }

  /** Returns a whole record. */
  seal(type: number, content: Buffer): Buffer {
    const plain = Buffer.concat([content, uint(1, type)]);
    const length = uint(2, plain.length + TAG_BYTES);
    const head = Buffer.concat([uint(1, RECORD.data), uint(2, TLS_1_2), length]);
    const cipher = createCipheriv(this.suite.cipher, this.#key, this.#nextNonce()).setAAD(head);
    return Buffer.concat([head, cipher.update(plain), cipher.final(), cipher.getAuthTag()]);
  }

  /** Returns the true type and content of a record. @throws Malformed */
  open({ head, body }: Frame): Omit<Frame, "head"> {
    const cipher = createDecipheriv(this.suite.cipher, this.#key, this.#nextNonce()).setAAD(head);
    try {
      cipher.setAuthTag(body.subarray(-TAG_BYTES));
      const plain = Buffer.concat([cipher.update(body.subarray(0, -TAG_BYTES)), cipher.final()]);
      // Zeros may follow the type as padding.
      const end = plain.findLastIndex((byte) => byte !== 0);
      return { type: plain.readUInt8(end), body: plain.subarray(0, end) };
    } catch {
      throw new Malformed();
    }
  }

  /** The body of the message Finished. */
  finished(transcript: Buffer): Buffer {
    const { suite, secret } = this;
    return hmac(suite, expand(suite, secret, "finished"), digest(suite, transcript));
  }

  /** The keys after a KeyUpdate. */
  updated(): TrafficKeys {
    return new TrafficKeys(this.suite, expand(this.suite, this.secret, "traffic upd"));
  }

  #nextNonce(): Buffer {
    const nonce = Buffer.from(this.#iv);
    const at = NONCE_BYTES - 4;
    nonce.writeInt32BE(nonce.readInt32BE(at) ^ this.#sequence, at);
    this.#sequence++;
    return nonce;
  }
}

export interface Directions {
  readonly client: TrafficKeys;
  readonly server: TrafficKeys;
}

/** The secrets of a connection that has no pre-shared key. */
export class KeySchedule {
  readonly #handshakeSecret: Buffer;
  readonly #masterSecret: Buffer;

  /** @param shared - the result of the key exchange */
  constructor(
    private readonly suite: Suite,
    shared: Buffer,
  ) {
    const context = digest(suite, EMPTY);
    const zeros = Buffer.alloc(context.length);
    const next = (secret: Buffer, input: Buffer): Buffer =>
      hmac(suite, expand(suite, secret, "derived", { context }), input);
    this.#handshakeSecret = next(hmac(suite, zeros, zeros), shared);
    this.#masterSecret = next(this.#handshakeSecret, zeros);
  }

  /** @param transcript - up to the ServerHello */
  forHandshake(transcript: Buffer): Directions {
    return this.#keys(this.#handshakeSecret, "hs", transcript);
  }

  /** @param transcript - up to the server's Finished */
  forData(transcript: Buffer): Directions {
    return this.#keys(this.#masterSecret, "ap", transcript);
  }

  #keys(secret: Buffer, stage: string, transcript: Buffer): Directions {
    const { suite } = this;
    const context = digest(suite, transcript);
    const keysOf = (side: string): TrafficKeys =>
      new TrafficKeys(suite, expand(suite, secret, `${side} ${stage} traffic`, { context }));
    return { client: keysOf("c"), server: keysOf("s") };
  }
}
