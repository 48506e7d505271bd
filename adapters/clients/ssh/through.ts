import type { ClientRequestArgs } from "node:http";
import { isIP } from "node:net";
import { type Duplex, PassThrough } from "node:stream";
import { type ConnectionOptions, connect as connectTls } from "node:tls";

/** Connects to a port, for example through an SSH tunnel. */
export type Connect = (host: string, port: number) => Promise<Duplex>;

/**
 * Creates the `createConnection` option of Node's HTTP client from any stream. With `tls`, TLS runs on it.
 */
export function overStream(
  stream: () => Promise<Duplex>,
  tls: ConnectionOptions | null,
): NonNullable<ClientRequestArgs["createConnection"]> {
  return (_, done) => {
    stream().then(
      (socket) =>
        done(null, tls === null ? socket : connectTls({ ...withoutAddressAsName(tls), socket })),
      // Node uses only the error here, but its types require a stream as well.
      (error: Error) => done(error, new PassThrough().destroy()),
    );
    return undefined;
  };
}

/** TLS allows no IP address as the name of a server. The certificate is then checked against `host`. */
function withoutAddressAsName(tls: ConnectionOptions): ConnectionOptions {
  const { servername = "", ...rest } = tls;
  return isIP(servername) === 0 ? tls : { ...rest, host: servername };
}
