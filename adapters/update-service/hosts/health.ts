import { request as httpRequest } from "node:http";
import { request as httpsRequest, type RequestOptions } from "node:https";
import * as z from "zod";
import { parseJson } from "../../../core/kernel/index.js";
import type { Health, RebootGroupSpec } from "../../../core/operate/update-server/index.js";
import type { TlsFiles } from "../../clients/etcd/index.js";
import { bodyOf } from "./body.js";

const TIMEOUT_MS = 5_000;
const REPLY_BYTES_MAX = 1 << 20;

type Reply =
  { readonly ok: true; readonly text: string } | { readonly ok: false; readonly why: string };

/** Redirects are not followed, and count as failures. */
function call(url: URL, options: RequestOptions, body?: string): Promise<Reply> {
  return new Promise((resolve) => {
    const send = url.protocol === "https:" ? httpsRequest : httpRequest;
    const signal = AbortSignal.timeout(TIMEOUT_MS);
    const request = send(url, { ...options, signal, agent: false }, async (response) => {
      const { statusCode = 0 } = response;
      const text = (await bodyOf(response, REPLY_BYTES_MAX))?.toString() ?? "";
      const isGood = statusCode >= 200 && statusCode < 300;
      resolve(
        isGood ? { ok: true, text } : { ok: false, why: `replies with status ${statusCode}` },
      );
      request.destroy();
    });
    request.on("error", ({ code }: NodeJS.ErrnoException) => {
      resolve({
        ok: false,
        why: signal.aborted ? "doesn't reply in time" : `cannot be reached (${code})`,
      });
    });
    request.end(body);
  });
}

const MEMBER_LIST = z.object({
  header: z.object({ cluster_id: z.string(), member_id: z.string() }),
  members: z.array(z.object({ ID: z.string(), isLearner: z.boolean().optional() })),
});

const HEALTHY = z.object({ health: z.literal("true") });

function parsed<T>(schema: z.ZodType<T>, reply: Reply): T | undefined {
  return reply.ok ? schema.safeParse(parseJson(reply.text)).data : undefined;
}

/** Asks only the given URLs. A member that is not among them counts as down, and one with two URLs counts once. */
async function lookAtEtcd(urls: readonly string[], tls: TlsFiles): Promise<Health["etcd"]> {
  const looks = urls.map(async (url) => {
    const [list, health] = await Promise.all([
      call(new URL("/v3/cluster/member/list", url), { ...tls, method: "POST" }, "{}"),
      call(new URL("/health", url), tls),
    ]);
    const member = parsed(MEMBER_LIST, list);
    return member === undefined
      ? []
      : [{ ...member, isHealthy: parsed(HEALTHY, health) !== undefined }];
  });
  const replies = (await Promise.all(looks)).flat();
  if (new Set(replies.map(({ header }) => header.cluster_id)).size !== 1) return null;
  const members = replies.flatMap((reply) => reply.members);
  const voters = new Set(members.filter(({ isLearner }) => !isLearner).map(({ ID }) => ID));
  const healthy = [...voters].filter((id) =>
    replies.some(({ header, isHealthy }) => isHealthy && header.member_id === id),
  );
  return { voters: voters.size, healthy: healthy.length };
}

/** Looks at the gates and the etcd cluster of a reboot group. */
export async function lookAt({ gates, etcd }: RebootGroupSpec, tls: TlsFiles): Promise<Health> {
  const failures = gates.map(async (gate) => {
    const url = new URL(gate);
    const reply = await call(url, {});
    // Hosts get this text, and a query may hold a secret.
    return reply.ok ? [] : [`${url.origin}${url.pathname} ${reply.why}`];
  });
  const [failing, members] = await Promise.all([Promise.all(failures), lookAtEtcd(etcd, tls)]);
  return { failing: failing.flat(), etcd: members };
}
