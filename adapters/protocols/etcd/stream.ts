import type { Wire } from "../../clients/etcd-wire/index.js";
import { CallFailure, cancelled } from "./status.js";

/** The sending side of a stream. */
export interface StreamSink {
  /** Sends a message. False if the client is not reading fast enough; `StreamHandle.drained` follows. */
  send(message: Wire): boolean;
  /** Ends the stream, with status OK for null. */
  end(failure: CallFailure | null): void;
}

/** The events of a stream's client. */
export interface StreamHandle {
  message(message: Wire): void;
  /** The client has closed its side and sends no more messages. */
  halfClosed(): void;
  /** The client has read what was sent. */
  drained(): void;
  /** The client has cancelled or disconnected; or ends the stream with a failure. */
  gone(why?: CallFailure): void;
}

/** The responses of a stream. Sending after its end does nothing. */
export class StreamResponses {
  readonly #sink: StreamSink;
  readonly #endings: (() => void)[] = [];
  #over = false;
  #waiting: { readonly go: () => void; readonly stop: (error: Error) => void }[] = [];

  constructor(sink: StreamSink) {
    this.#sink = sink;
  }

  get over(): boolean {
    return this.#over;
  }

  /** Adds a task to run when the stream ends for any reason. */
  onEnd(task: () => void): void {
    this.#endings.push(task);
  }

  /** Sends without waiting. False if the client is not reading fast enough. */
  send(message: Wire): boolean {
    return this.#over || this.#sink.send(message);
  }

  /** Sends and waits until the client can take more. Rejects if the stream ends first. */
  async tell(message: Wire): Promise<void> {
    if (this.#over) throw cancelled();
    if (this.#sink.send(message)) return;
    await new Promise<void>((go, stop) => this.#waiting.push({ go, stop }));
  }

  drained(): void {
    for (const { go } of this.#waiting.splice(0)) go();
  }

  end(failure: CallFailure | null): void {
    if (this.#over) return;
    this.#over = true;
    for (const { stop } of this.#waiting.splice(0)) stop(cancelled());
    for (const task of this.#endings.splice(0)) task();
    this.#sink.end(failure);
  }
}

/** A server-streaming call: responds to the first message and ends the stream. */
export function serverStream(
  answers: StreamResponses,
  answer: (message: Wire) => Promise<void>,
): StreamHandle {
  let asked = false;
  return {
    message: (message) => {
      if (asked) return;
      asked = true;
      answer(message).then(
        () => answers.end(null),
        (error: unknown) => answers.end(failureOf(error)),
      );
    },
    halfClosed: () => {},
    drained: () => answers.drained(),
    gone: (why = cancelled()) => answers.end(why),
  };
}

/** Converts anything thrown to a failed call. */
export function failureOf(error: unknown): CallFailure {
  if (error instanceof CallFailure) return error;
  // An unexpected error is a bug in Orrery; gRPC's code for it is INTERNAL.
  return new CallFailure(13, error instanceof Error ? error.message : String(error), error);
}
