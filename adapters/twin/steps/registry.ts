/** Resolves the tag of a container image. A host asks, because it has the credentials and the way to the registry. */
import { createHash } from "node:crypto";
import { fieldsOf, isFields, listOf, textOf } from "../../../core/view/index.js";
import { type RemoteShell, SshError, shellWord } from "../../clients/ssh/index.js";
import { quotableMessage } from "../status/index.js";
import { labelOf, TRANSPORT, versionWith } from "./digests.js";
import type { Pin } from "./image.js";

const REGISTRY_MS = 60_000;

/** A name that begins with a registry's host, which a ref of ostree (`remote:branch`) doesn't. */
const IN_REGISTRY = /^(?:localhost|[\w-]+(?:\.[\w-]+)+|[\w-]+(?=:\d+\/))(?::\d+)?\//;

/** The labels that bootc and rpm-ostree take the version from, in their order. */
const LABELS = ["org.opencontainers.image.version", "version"];

/** Whether `--image` can only mean an image in a registry. */
export const isInRegistry = (reference: string): boolean =>
  TRANSPORT.test(reference) || IN_REGISTRY.test(reference);

/** Returns what skopeo prints, or why it failed. It uses the credentials that ostree would. */
async function inspect(shell: Pick<RemoteShell, "run">, flag: string, name: string) {
  const script = `for f in /run/ostree /etc/ostree /usr/lib/ostree; do
  [ ! -e $f/auth.json ] || { export REGISTRY_AUTH_FILE=$f/auth.json; break; }
done
command -v skopeo >/dev/null || { echo it has no program skopeo >&2; exit 1; }
skopeo inspect ${flag} ${shellWord(`docker://${name}`)}`;
  try {
    const { code, stdout, stderr } = await shell.run(script, {
      timeoutMs: REGISTRY_MS,
      root: true,
    });
    if (code === 0) return { text: stdout, fields: fieldsOf(JSON.parse(stdout)) };
    const said = stderr.trim().split("\n").at(-1) ?? "";
    return quotableMessage(/ msg="(.*)"/.exec(said)?.[1]?.replaceAll('\\"', '"') ?? said);
  } catch (error) {
    if (error instanceof SyntaxError) return "skopeo printed no JSON";
    if (error instanceof SshError) return error.message;
    throw error;
  }
}

/** Changes nothing on the host. `digest` is "" if the reference has none and the registry can't be asked. */
export async function resolveImage(
  shell: Pick<RemoteShell, "run">,
  reference: string,
  version: string,
): Promise<Pin> {
  const transport = TRANSPORT.exec(reference)?.[0] ?? "";
  const [name = "", given = ""] = reference.slice(transport.length).split("@");
  const repository = name.replace(/:[^:/]*$/, "");
  const pin = (digest: string, more: Partial<Pin>): Pin => ({
    version: versionWith(labelOf(version), digest),
    transport,
    repository,
    digest,
    manifests: [],
    label: null,
    error: "",
    ...more,
  });
  // skopeo takes a tag or a digest, but not both.
  const raw = await inspect(shell, "--raw", given === "" ? name : `${repository}@${given}`);
  if (typeof raw === "string") return pin(given, { error: raw || "skopeo failed" });
  const digest = given || `sha256:${createHash("sha256").update(raw.text).digest("hex")}`;
  const manifests = listOf(raw.fields, "manifests")
    .filter(isFields)
    .map((manifest) => textOf(manifest, "digest"));
  const config = await inspect(shell, "--config", `${repository}@${digest}`);
  if (typeof config === "string")
    return pin(digest, { manifests, error: config || "skopeo failed" });
  const labels = fieldsOf(fieldsOf(config.fields.config).Labels);
  const label = LABELS.map((key) => textOf(labels, key)).find(Boolean) ?? null;
  return pin(digest, { manifests, label });
}
