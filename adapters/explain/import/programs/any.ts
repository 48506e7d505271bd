import { errorIn } from "../../../../core/view/index.js";
import type { Program } from "../program.js";
import { cause, quoted, withError } from "./said.js";

/** Errors that say something of the host or of etcd, whichever program meets them. */
export const ANY_PROGRAM: Program = {
  name: "any program",
  tags: /^/,
  messages: [
    {
      match: /[Nn]o space left on device/,
      says: (_, entry) => {
        const { program, unit, message } = entry;
        const data = { program, unit, message: quoted(withError(entry)) };
        return errorIn(message)?.name === "disk-full" ? { kind: "host.disk-full", data } : null;
      },
    },
    cause(
      "mvcc: database space exceeded",
      "quota-exceeded",
      (host) => `etcd refused the writes of ${host} at the quota of its database`,
    ),
    // Container runtimes write these as errors for every start, and for every pod that ends.
    {
      match:
        /^ContainerStatus for \S+ failed|failed to load cni during init|shim disconnected|received message on inactive stream/,
    },
  ],
};
