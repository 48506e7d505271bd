// Unlike the entry for Node, this one loads no module of Node.
import { Gunzip } from "fflate/browser";
import { crc32 } from "../../text/go/index.js";

/** DEFLATE expands at most a thousandfold, so a piece overshoots the limit by about a megabyte. */
const PIECE_BYTES = 1_024;

/** A header and a trailer. */
const STREAM_BYTES_MIN = 18;

/**
 * Decompresses gzip (RFC 1952). A file may contain several streams.
 *
 * @param limit - maximum number of bytes to produce
 * @returns null if the stream is incomplete or corrupt, or if it contains more than `limit` bytes
 */
export function gunzip(bytes: readonly number[], limit: number): number[] | null {
  const input = Uint8Array.from(bytes);
  const words = new DataView(input.buffer);
  const output: number[] = [];
  let stream = { inputAt: 0, outputAt: 0 };
  // fflate skips the checksum and the size with which each stream ends.
  const endStream = (end: number): void => {
    const own = Uint8Array.from(output.slice(stream.outputAt));
    const isWhole =
      end - stream.inputAt > STREAM_BYTES_MIN &&
      words.getUint32(end - 8, true) === crc32(own) &&
      words.getUint32(end - 4, true) === own.length;
    if (!isWhole) throw new RangeError("a stream is damaged");
    stream = { inputAt: end, outputAt: output.length };
  };
  const reader = new Gunzip((piece) => {
    if (output.length + piece.length > limit) throw new RangeError("the content is too long");
    for (const byte of piece) output.push(byte);
  });
  reader.onmember = endStream;
  try {
    for (let at = 0; at < input.length; at += PIECE_BYTES)
      reader.push(input.subarray(at, at + PIECE_BYTES), at + PIECE_BYTES >= input.length);
    endStream(input.length);
    return output;
  } catch {
    return null;
  }
}
