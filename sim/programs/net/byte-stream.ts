/** Connections for programs that have no `net.Socket`, and that speak every protocol in bytes. */
import type { Process } from "../runtime/index.js";
import { type Frame, mayWrite, methodOf, sendFrame } from "./grpc-frames.js";
import { H2c, PREFACE } from "./h2c.js";
import { Immediate } from "./immediate.js";
import { intercept } from "./intercept.js";
import { ProgramNetwork } from "./network.js";
import { clientWrites, serverWrites } from "./requests.js";
import type { Address, End, Listener, Receiver } from "./tcp.js";

/** One end of a connection. Bytes must go through `write`, so that faults and facts see requests. */
export interface ByteStream {
  readonly end: Omit<End<Buffer>, "send">;
  write(bytes: Buffer): void;
}

export function acceptedStream(end: End<Buffer>): ByteStream {
  return {
    end,
    write(bytes) {
      if (end.peer !== null) serverWrites(end.peer, bytes);
      end.send(bytes, bytes.length);
    },
  };
}

interface Source {
  /** The port that the client has bound. */
  readonly port?: number | undefined;
  /** Whether its receiver may be called within its own calls, if the connection stays in its process. */
  readonly isReentrant?: boolean;
}

/** Opens a connection. If the client begins HTTP/2 with a member or a server of grpc-js, that is translated. */
export function connectStream(
  owner: Process,
  to: Address,
  receiver: Receiver<Buffer>,
  { port, isReentrant }: Source = {},
): ByteStream {
  const network = ProgramNetwork.of(owner);
  /** What the client has written while it may still become the preface; null if that does not matter. */
  let opening: Buffer | null = null;
  let h2c: H2c | null = null;
  const find = (): Listener<Buffer> | null => {
    const [bytes, frames] = [network.listenerAt(to), network.grpcAt(to)];
    if (bytes === null || frames === null) return bytes;
    opening = Buffer.alloc(0);
    return eitherOf(bytes, frames);
  };
  const isImmediate =
    isReentrant && to.node === owner.node && (network.listenerAt(to)?.owner ?? owner) === owner;
  const translating: Receiver<Buffer> = {
    ...receiver,
    received(message: Buffer | Frame) {
      if (Buffer.isBuffer(message)) return receiver.received(message);
      h2c?.received(message);
      if (message.kind === "data" && message.isCreated) intercept(end, "watching", "Watch", false);
    },
  };
  const end = network.connect(owner, to, find, translating, {
    port,
    immediate: isImmediate ? new Immediate(owner) : undefined,
  });
  const write = (given: Buffer): void => {
    const bytes = opening === null ? given : Buffer.concat([opening, given]);
    const head = bytes.subarray(0, PREFACE.length);
    const isPreface = opening !== null && head.equals(PREFACE.subarray(0, head.length));
    opening = null;
    if (isPreface && head.length < PREFACE.length) opening = bytes;
    else if (isPreface) {
      h2c = translator(forFrames(end), receiver);
      h2c.written(bytes.subarray(PREFACE.length));
    } else if (h2c !== null) h2c.written(bytes);
    else {
      clientWrites(end, bytes);
      end.send(bytes, bytes.length);
    }
  };
  return { end, write };
}

/** An end carries any kind of message, and these ones have carried no bytes. */
const forFrames = (end: End<Buffer>): End<Frame> => end as unknown as End<Frame>;

/** A port whose protocol the first message tells. */
function eitherOf(bytes: Listener<Buffer>, frames: Listener<Frame>): Listener<Buffer> {
  return {
    ...bytes,
    accept(end) {
      let chosen: Receiver<Buffer | Frame> | undefined;
      return {
        received(message: Buffer | Frame) {
          chosen ??= Buffer.isBuffer(message) ? bytes.accept(end) : frames.accept(forFrames(end));
          chosen.received(message);
        },
        ended: () => (chosen === undefined ? end.close() : chosen.ended()),
        failed: (error) => chosen?.failed(error),
      };
    },
  };
}

function translator(end: End<Frame>, client: Receiver<Buffer>): H2c {
  sendFrame(end, { kind: "settings" });
  const h2c: H2c = new H2c(
    {
      send: (frame) => sendFrame(end, frame),
      open(id, headers) {
        const { ":path": path = "", token, hasleader } = headers;
        const options = {
          ...(token && { token }),
          ...(hasleader === "true" && { requireLeader: true }),
        };
        intercept(end, "request", methodOf(path), h2c.isProgram || mayWrite(methodOf(path)));
        sendFrame(end, { kind: "open", id, path, options, sent: end.owner.run.at, headers });
      },
    },
    (bytes) => client.received(bytes),
  );
  return h2c;
}
