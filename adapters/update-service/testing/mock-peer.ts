import { text } from "node:stream/consumers";
import { onTestFinished } from "vitest";
import { serveForTest } from "../../protocols/web/testing/client.js";

/** A busy machine is no reason to fail. */
export const PATIENT = { timeout: 120_000, interval: 10 };

/** A server on loopback that records its requests until the test ends. The test sets its reply. */
export interface MockPeer {
  url: string;
  status: number;
  body: string;
  readonly requests: { readonly body: string; readonly authorization: string | undefined }[];
}

export async function mockPeer(status: number, body = ""): Promise<MockPeer> {
  const peer: MockPeer = { url: "", status, body, requests: [] };
  const { url, close } = await serveForTest({
    async before(request, response) {
      const { authorization } = request.headers;
      peer.requests.push({ body: await text(request).catch(() => ""), authorization });
      response.writeHead(peer.status, { location: "/elsewhere" }).end(peer.body);
    },
  });
  onTestFinished(close);
  return Object.assign(peer, { url });
}
