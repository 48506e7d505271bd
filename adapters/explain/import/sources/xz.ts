import xz from "xz-decompress";

/**
 * Unpacks all streams of a .xz file. xz-decompress 0.2.3 decodes one file at a time, so `chunks` must not come from another call.
 *
 * @param onRead - receives the size of each packed piece
 * @throws Error where the file is damaged or cut off
 */
export async function* unpackXz(
  chunks: AsyncIterator<Buffer>,
  onRead: (bytes: number) => void,
): AsyncGenerator<Buffer> {
  const pull = async (controller: ReadableStreamDefaultController<Uint8Array>): Promise<void> => {
    const next = await chunks.next();
    if (next.done === true) return controller.close();
    // The decoder takes an empty piece for the end.
    if (next.value.length === 0) return pull(controller);
    onRead(next.value.length);
    controller.enqueue(next.value);
  };
  const packed = new ReadableStream<Uint8Array>({ pull }, { highWaterMark: 0 });
  const reader = new xz.XzReadableStream(packed).getReader();
  try {
    for (let next = await reader.read(); !next.done; next = await reader.read())
      yield Buffer.from(next.value);
  } catch (cause) {
    throw new Error("the xz data is cut off, damaged or unusual; try `xz -d`", { cause });
  } finally {
    // This frees the decoder for the next file, and fails if it is free already.
    await reader.cancel().catch(() => {});
  }
}
