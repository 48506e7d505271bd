import { scryptSync } from "node:crypto";
import * as z from "zod";
import type { Image } from "../../../adapters/twin/steps/index.js";
import { imageName } from "../../../adapters/twin/steps/index.js";
import type { RehearsedTime } from "../../../core/checks/compare/index.js";
import { parseJson } from "../../../core/kernel/index.js";
import type { RolloutConfig } from "../../../core/operate/rollout/index.js";
import { textOfBytes } from "../../../core/text/words/index.js";
import { readFileFlag, refuse } from "../../flags/live.js";
import { saveOutput } from "../../output/index.js";

/** What a rehearsal is about, besides the state of the hosts. `policy` is the text of the file. */
interface Subject {
  readonly version: string;
  readonly image: Image | null;
  readonly policy: string;
  readonly hosts: readonly string[];
  readonly retry: boolean;
  readonly context: string | undefined;
  readonly back: boolean | undefined;
  readonly allowDowngrade: boolean | undefined;
}

const schema = z.object({
  orrery: z.literal("rehearsal"),
  options: z.record(z.string(), z.string()),
  hosts: z.array(z.object({ host: z.string(), fingerprint: z.string() })),
  took: z.object({ low: z.number(), high: z.number(), caveat: z.string() }).nullish(),
});

function optionsOf(subject: Subject): Record<string, string | undefined> {
  const { version, image, policy, hosts, retry, context, back, allowDowngrade } = subject;
  return {
    "--to": version,
    "--image": imageName(image),
    "--policy": hashPolicy(policy),
    "--hosts": hosts.join(","),
    "--retry": String(retry),
    "--context": context,
    "--back": back?.toString(),
    "--allow-downgrade": allowDowngrade?.toString(),
  };
}

/** A policy may have secrets. The hash is slow, because a weak password could be guessed from it. */
const hashPolicy = (text: string): string =>
  `scrypt:${scryptSync(text.replaceAll("\r\n", "\n"), "orrery policy", 16).toString("hex")}`;

export function saveRehearsal(
  path: string,
  subject: Subject,
  hosts: RolloutConfig["rehearsed"],
  took: RehearsedTime | null,
): void {
  const saved = { orrery: "rehearsal", options: optionsOf(subject), hosts, took };
  saveOutput({ path, kind: "rehearsal", content: `${JSON.stringify(saved, null, 2)}\n` });
}

/** Returns a saved rehearsal. @throws FlagError unless it is one of this subject */
export function readSaved(path: string, subject: Subject): z.output<typeof schema> {
  const saved = parse(textOfBytes(readFileFlag("--rehearsed", path)));
  if (saved === null) {
    return refuse(
      "E_FLAG",
      "--rehearsed",
      `another kind of file, ${path}`,
      "a file of --save",
      "Check the path",
    );
  }
  for (const [flag, value] of Object.entries(optionsOf(subject))) {
    if (saved.options[flag] === value) continue;
    refuse(
      "E_FLAG",
      flag,
      `another value than in ${path}`,
      "what was rehearsed",
      "Rehearse again with --save",
    );
  }
  return saved;
}

function parse(text: string): z.output<typeof schema> | null {
  const saved = schema.safeParse(parseJson(text)).data ?? null;
  const policy = saved?.options["--policy"];
  // Up to 0.9, the file had the text of the policy.
  if (saved !== null && policy !== undefined && !policy.startsWith("scrypt:"))
    saved.options["--policy"] = hashPolicy(policy);
  return saved;
}
