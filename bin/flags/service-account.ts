import { existsSync } from "node:fs";
import { join } from "node:path";
import { podEnvironment } from "../../adapters/twin/steps/index.js";

const MOUNTED = "/var/run/secrets/kubernetes.io/serviceaccount";

/** Whether this process runs in a pod that has an account. */
export const isInPod = (): boolean =>
  Boolean(process.env.KUBERNETES_SERVICE_HOST) && existsSync(join(MOUNTED, "token"));

/**
 * Reads `--service-account [folder]`. Returns the variables that give kubectl the pod's account as its current context.
 *
 * @param wrong - refuses the flag
 */
export function readServiceAccount(
  given: string | true,
  context: string | undefined,
  wrong: (found: string, expected: string, advice: string) => never,
): ReturnType<typeof podEnvironment> {
  if (context !== undefined) wrong("also --context", "one way to log in", "Remove one of them");
  const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port = "443" } = process.env;
  if (!host)
    return wrong(
      "no KUBERNETES_SERVICE_HOST",
      "the environment of a pod",
      "Elsewhere, use --context",
    );
  const folder = given === true ? MOUNTED : given;
  for (const file of [join(folder, "token"), join(folder, "ca.crt")]) {
    if (!existsSync(file))
      wrong(`no file ${file}`, "a mounted account", "Set automountServiceAccountToken: true");
  }
  try {
    return podEnvironment({ folder, host, port });
  } catch (error) {
    const expected = "a temporary folder for kubectl";
    return wrong(
      JSON.stringify(String(error)),
      expected,
      "Mount an emptyDir at /tmp, or set TMPDIR",
    );
  }
}
