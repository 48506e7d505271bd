/** The client's keys for the key exchange. They are the same in each run, so that runs repeat, and protect nothing. */
import { createECDH, createPrivateKey, createPublicKey, diffieHellman } from "node:crypto";

export interface KeyShare {
  readonly publicKey: Buffer;
  /** @throws Error if the server's key is not of this group */
  secretWith(serverKey: Buffer): Buffer;
}

const PRIVATE_KEY = Buffer.alloc(32, "kubelet");

/** Node takes a key of X25519 only in DER, which puts these bytes before it. See RFC 8410. */
const PKCS8_PREFIX = Buffer.from("302e020100300506032b656e04220420", "hex");
const SPKI_PREFIX = Buffer.from("302a300506032b656e032100", "hex");

function x25519(): KeyShare {
  const pkcs8 = Buffer.concat([PKCS8_PREFIX, PRIVATE_KEY]);
  const privateKey = createPrivateKey({ format: "der", type: "pkcs8", key: pkcs8 });
  const spki = createPublicKey(privateKey).export({ format: "der", type: "spki" });
  return {
    publicKey: spki.subarray(SPKI_PREFIX.length),
    secretWith(serverKey) {
      const key = Buffer.concat([SPKI_PREFIX, serverKey]);
      const publicKey = createPublicKey({ format: "der", type: "spki", key });
      return diffieHellman({ privateKey, publicKey });
    },
  };
}

function onCurve(name: string): KeyShare {
  const pair = createECDH(name);
  pair.setPrivateKey(PRIVATE_KEY);
  return { publicKey: pair.getPublicKey(), secretWith: (key) => pair.computeSecret(key) };
}

let shares: ReadonlyMap<number, KeyShare> | undefined;

/** By the number of their group. These are the curves of Go's client. Each has a share, so that no server must ask for another. */
export function keyShares(): ReadonlyMap<number, KeyShare> {
  shares ??= new Map([
    [29, x25519()],
    [23, onCurve("prime256v1")],
    [24, onCurve("secp384r1")],
    [25, onCurve("secp521r1")],
  ]);
  return shares;
}
