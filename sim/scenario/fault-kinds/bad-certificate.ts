import { CERTIFICATE_FLAWS } from "../../../core/host/index.js";
import { defineFault } from "./define.js";
import { trouble } from "./host-troubles.js";
import { choice } from "./parameters.js";
import { HOST } from "./targets.js";

/**
 * A certificate of a host has expired or is wrong. TLS checks it only in the handshake, so connections that are open go on.
 * etcd reads the files for each handshake, so the end of the fault needs no restart.
 */
export const badCertificate = defineFault({
  kind: "bad-certificate",
  about: "A certificate for etcd has expired or is wrong, so that new connections fail",
  on: HOST,
  parameters: {
    of: choice(
      "of",
      ["peer", "server", "client"],
      "Which one: the member's for its peers or for its clients, or that of the host's programs",
    ),
    problem: choice("problem", CERTIFICATE_FLAWS, "What is wrong with it"),
  },
  silences: true,
  downUntil: (_, __, end) => end,
  begin: ({ id, kind, host, of, problem }, world) =>
    of === "peer"
      ? world.connections.certificates.spoil(host, problem)
      : trouble(world, host, { id, kind, of, problem }),
});
