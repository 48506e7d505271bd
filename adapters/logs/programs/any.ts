import type { Entry } from "../entry.js";
import type { Message, Program } from "../program.js";
import { cause, quoted, withError } from "./said.js";

function error(match: RegExp, kind: string): Message {
  const says = (_: unknown, entry: Entry) => {
    const { program, unit } = entry;
    return { kind, data: { program, unit, message: quoted(withError(entry)) } };
  };
  return { match, says };
}

/** Errors of the operating system and refusals to start, which read alike in all programs. */
export const ANY_PROGRAM: Program = {
  name: "any program",
  tags: /^/,
  messages: [
    // The same error number also stands for exhausted inotify watches, keyrings and cgroups.
    { match: /(?:inotify|watch|keyring|\/sys\/fs\/cgroup).{0,300}[Nn]o space left on device/ },
    error(/[Nn]o space left on device/, "host.disk-full"),
    cause(
      "mvcc: database space exceeded",
      "quota-exceeded",
      (host) => `etcd refused the writes of ${host} at the quota of its database`,
    ),
    cause(
      /x509: certificate has expired or is not yet valid: current time \S+ is before/,
      "clock-skew",
      (host) => `${host} refused a certificate that was not valid yet by its clock`,
      { isHint: true },
    ),
    cause(
      "x509: certificate has expired",
      "tls-expired",
      (host) => `${host} refused an expired certificate`,
      { isHint: true },
    ),
    error(
      /unable to configure the Docker daemon|^(?:Error: )?unknown flag: --|^flag provided but not defined: -/,
      "host.settings-rejected",
    ),
  ],
};
