/** Tells a kind that a cluster lacks from one that could not be listed. */
import * as z from "zod";

/** How kubectl begins a line with the API server's refusal, and one that says that there was no answer. */
export const REFUSED_BY_SERVER = /^(?:Error from server|The .* is invalid)/m;
export const UNANSWERED = /^(?:Unable to connect|The connection to|kubectl got no answer)/m;

/** A failure of kubectl. `stderr` is all that it has printed, if that is more than the message. */
export interface Failure {
  readonly message: string;
  readonly stderr?: string;
}

/** Whether the API server has refused a request or has not answered, so that other words for it would fail too. */
export const isOfServer = ({ message, stderr = message }: Failure): boolean =>
  REFUSED_BY_SERVER.test(stderr) || UNANSWERED.test(stderr);

/** kubectl also says this if the discovery of the kind's group has failed. */
const UNKNOWN_TYPE = /the server doesn't have a resource type/;
/** kubectl's cache keeps a deleted definition for hours. */
const NOT_FOUND = /^Error from server \(NotFound\)/m;

const groupsSchema = z.object({
  groups: z.array(
    z.object({ name: z.string(), versions: z.array(z.object({ groupVersion: z.string() })) }),
  ),
});
const resourcesSchema = z.object({ resources: z.array(z.object({ name: z.string() })) });
const objectsSchema = z.object({ items: z.array(z.unknown()) });

function parsed<Value>(schema: z.ZodType<Value>, reply: string | Failure): Value | null {
  try {
    return typeof reply === "string" ? schema.parse(JSON.parse(reply)) : null;
  } catch {
    return null;
  }
}

/** Whether a wrapper around kubectl has refused `--raw`, or has read it as a listing of objects. */
function isOfWrapper(reply: string | Failure): boolean {
  if (typeof reply === "string") return parsed(objectsSchema, reply) !== null;
  return !isOfServer(reply) && !/^error: /m.test(reply.stderr ?? reply.message);
}

/**
 * Whether discovery succeeds and lacks a resource whose listing has failed. Only the resource's own group is asked, because
 * healthy clusters often have another one that is down, such as that of metrics.
 *
 * It yields paths for `kubectl get --raw` and takes the replies, so that a caller may block or not.
 *
 * @param resource - such as `replicas.longhorn.io`
 */
export function* absenceOf(
  resource: string,
  { message, stderr = message }: Failure,
): Generator<string, boolean, string | Failure> {
  if (!UNKNOWN_TYPE.test(stderr) && !NOT_FOUND.test(stderr)) return false;
  const [plural, ...labels] = resource.split(".");
  const group = labels.join(".");
  const reply = yield "/apis";
  const all = parsed(groupsSchema, reply);
  if (all === null) {
    // Behind a wrapper only kubectl's own discovery is left, which logs a line if it fails.
    return isOfWrapper(reply) && UNKNOWN_TYPE.test(stderr) && !stderr.trim().includes("\n");
  }
  for (const { groupVersion } of all.groups.find(({ name }) => name === group)?.versions ?? []) {
    const served = parsed(resourcesSchema, yield `/apis/${groupVersion}`);
    if (served === null || served.resources.some(({ name }) => name === plural)) return false;
  }
  return true;
}
