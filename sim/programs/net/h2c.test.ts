import { once } from "node:events";
import http2 from "node:http2";
import { Duplex } from "node:stream";
import { buffer } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import type { Frame } from "./grpc-frames.js";
import { H2c, PREFACE } from "./h2c.js";

/** Node's own client of HTTP/2, whose bytes arrive in pieces. The server echoes each message. */
function connect() {
  const sent: Frame[] = [];
  const opened: Record<string, string>[] = [];
  const answer = (frame: Frame) => setImmediate(() => h2c.received(frame));
  const h2c = new H2c(
    {
      open: (_, headers) => opened.push(headers),
      send(frame) {
        sent.push(frame);
        if (frame.kind === "data" || frame.kind === "ping") answer(frame);
        if (frame.kind === "half-close")
          answer({ ...frame, kind: "status", code: 5, details: "é".repeat(5_000) });
      },
    },
    (bytes) => setImmediate(() => socket.push(bytes)),
  );
  let skipped = PREFACE.length;
  const socket = new Duplex({
    read() {},
    write(bytes: Buffer, _, done) {
      for (let at = skipped; at < bytes.length; at += 701)
        h2c.written(Buffer.from(bytes.subarray(at, at + 701)));
      skipped = 0;
      done();
    },
  });
  const client = http2.connect("http://localhost", {
    createConnection: () => socket,
    paddingStrategy: Reflect.get(http2.constants, "PADDING_STRATEGY_ALIGNED"),
  });
  onTestFinished(() => client.destroy());
  answer({ kind: "settings" });
  const call = (headers = {}) => client.request({ ":method": "POST", ":path": "/a/B", ...headers });
  return { client, call, answer, sent, opened };
}

test("headers and messages that are larger than frames and windows pass both ways", async () => {
  const { call, opened } = connect();
  const message = Buffer.alloc(300_005, "abc").fill(0, 0, 1);
  message.writeUInt32BE(300_000, 1);
  const token = "~".repeat(20_000);
  for (const _ of [1, 2]) {
    const stream = call({ token }).end(message);
    const [[trailers], echo] = await Promise.all([once(stream, "trailers"), buffer(stream)]);
    expect(echo.equals(message)).toBe(true);
    expect(trailers).toMatchObject({ "grpc-status": "5", "grpc-message": "%C3%A9".repeat(5_000) });
  }
  expect(opened).toMatchObject(Array(2).fill({ ":path": "/a/B", token }));
});

test("pings and cancellations reach the server, and its goaway the client", async () => {
  const { client, call, answer, sent, opened } = connect();
  const stream = call();
  await expect.poll(() => opened).toHaveLength(1);
  stream.destroy();
  await expect.poll(() => sent).toContainEqual({ kind: "cancel", id: 1 });
  expect(await new Promise((done) => client.ping(done))).toBeNull();
  expect(sent).toContainEqual({ kind: "ping" });
  answer({ kind: "goaway", lastId: 1 });
  expect((await once(client, "goaway")).slice(0, 2)).toEqual([0, 1]);
});
