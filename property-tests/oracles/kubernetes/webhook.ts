import { once } from "node:events";
import { createServer, type Server } from "node:https";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";

/** Stands in for the pods of admission webhooks, on loopback. It allows everything, but only while such a pod is ready. */
export class StandInWebhook {
  /** The workloads whose webhook the API server has called. */
  readonly called = new Set<string>();
  readonly #cert: Buffer;
  readonly #server: Server;

  constructor(key: Buffer, cert: Buffer, hasReadyPod: (workload: string) => Promise<boolean>) {
    this.#cert = cert;
    this.#server = createServer({ key, cert }, (request, response) => {
      const [, workload = ""] = (request.url ?? "").split(/[/?]/);
      this.called.add(workload);
      Promise.all([json(request), hasReadyPod(workload)]).then(
        ([body, isUp]) => {
          const { apiVersion, kind, request: asked } = body as Review;
          const review = { apiVersion, kind, response: { uid: asked.uid, allowed: true } };
          response.writeHead(isUp ? 200 : 503, { "content-type": "application/json" });
          response.end(isUp ? JSON.stringify(review) : "");
        },
        () => response.destroy(),
      );
    });
  }

  async listen(): Promise<void> {
    await once(this.#server.listen(0, "127.0.0.1"), "listening");
  }

  /** For a webhook that the pods of this workload serve. */
  clientConfigOf(workload: string): { url: string; caBundle: string } {
    const { port } = this.#server.address() as AddressInfo;
    return {
      url: `https://127.0.0.1:${port}/${workload}`,
      caBundle: this.#cert.toString("base64"),
    };
  }

  close(): void {
    this.#server.close().closeAllConnections();
  }
}

interface Review {
  readonly apiVersion: string;
  readonly kind: string;
  readonly request: { readonly uid: string };
}
