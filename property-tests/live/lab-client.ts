import { readFileSync } from "node:fs";
import { type ClientHttp2Session, connect } from "node:http2";
import { join } from "node:path";

/** A field of protobuf with bytes. */
function field(number: number, bytes: Buffer): Buffer {
  const length: number[] = [];
  let rest = bytes.length;
  for (; rest >= 0x80; rest >>= 7) length.push((rest & 0x7f) | 0x80);
  return Buffer.concat([Buffer.from([(number << 3) | 2, ...length, rest]), bytes]);
}

/**
 * A client of one member's v3 API. It connects again at its next call, whereas the backoff of a gRPC library would count as a
 * pause of the cluster.
 */
export class LabClient {
  readonly #connect: () => ClientHttp2Session;
  #session: ClientHttp2Session | null = null;

  /** @param certificates - the folder with the lab's certificates; null without TLS */
  constructor(address: string, certificates: string | null) {
    const read = (name: string) => readFileSync(join(certificates ?? "", name));
    const tls =
      certificates === null
        ? {}
        : { ca: read("server-ca.crt"), cert: read("client.crt"), key: read("client.key") };
    const url = `${certificates === null ? "http" : "https"}://${address}:2379`;
    this.#connect = () => connect(url, tls).on("error", () => {});
  }

  /** Whether the write was acknowledged in time. */
  put(key: string, bytes: number, timeoutMs: number): Promise<boolean> {
    const request = Buffer.concat([field(1, Buffer.from(key)), field(2, Buffer.alloc(bytes, "x"))]);
    return this.#call("KV/Put", request, timeoutMs);
  }

  /** Raises or disarms the alarm NOSPACE. The fields are action, member and alarm. */
  alarm(isRaised: boolean): Promise<boolean> {
    return this.#call("Maintenance/Alarm", Buffer.from([8, isRaised ? 1 : 2, 16, 1, 24, 1]), 5_000);
  }

  close(): void {
    this.#session?.destroy();
    this.#session = null;
  }

  async #call(method: string, request: Buffer, timeoutMs: number): Promise<boolean> {
    if (this.#session === null || this.#session.closed || this.#session.destroyed)
      this.#session = this.#connect();
    const headers = {
      ":method": "POST",
      ":path": `/etcdserverpb.${method}`,
      "content-type": "application/grpc",
    };
    const stream = this.#session.request(headers, { signal: AbortSignal.timeout(timeoutMs) });
    const prefix = Buffer.alloc(5);
    prefix.writeUInt32BE(request.length, 1);
    const isDone = await new Promise<boolean>((resolve) => {
      stream.on("trailers", (trailers) => resolve(trailers["grpc-status"] === "0"));
      stream.on("error", () => resolve(false)).on("close", () => resolve(false));
      stream.resume().end(Buffer.concat([prefix, request]));
    });
    if (!isDone) this.close();
    return isDone;
  }
}
