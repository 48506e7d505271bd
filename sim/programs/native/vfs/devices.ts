import { StringDecoder } from "node:string_decoder";
import { print, SdkOutput, type SimulatedProcess } from "../../runtime/index.js";
import { NO_BYTES, O, POLL, S } from "../abi/index.js";
import { Description } from "../kernel/index.js";

/** A device such as /dev/null, which drops what it gets. */
export class Device extends Description {
  override readonly isOfHost = true;
  override mode = S.IFCHR | 0o666;

  constructor(private readonly source: (size: number) => Buffer = () => NO_BYTES) {
    super();
  }

  override read(size: number): Buffer {
    return this.source(size);
  }

  override write(bytes: Buffer): number {
    return bytes.length;
  }
}

/** The device for assertions. SDKs take it for a file, so it also accepts the calls that truncate and sync one. */
export class SdkDevice extends Device {
  /** @param owner - null for another file that a program creates in the device's folder, which drops what it gets */
  constructor(private readonly owner: SimulatedProcess | null) {
    super();
  }

  override write(bytes: Buffer): number {
    if (this.owner !== null) SdkOutput.of(this.owner).write(bytes);
    return bytes.length;
  }
}

/** A standard stream, which looks like a pipe that is never full. */
export class Output extends Description {
  override mode = S.IFIFO | 0o600;
  override flags: number = O.WRONLY;
  readonly #decoder = new StringDecoder();

  constructor(
    private readonly owner: SimulatedProcess,
    private readonly stream: "out" | "err",
  ) {
    super();
  }

  override poll(): number {
    return POLL.OUT;
  }

  override write(bytes: Buffer): number {
    print(this.owner, this.stream, this.#decoder.write(bytes));
    return bytes.length;
  }
}
