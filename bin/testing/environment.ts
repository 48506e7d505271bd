/** The variables of all tests. Each configuration of Vitest imports this file. */
import { join } from "node:path";

// Node reads these certificates at each start, and the tests start it hundreds of times. They talk only to loopback.
delete process.env.NODE_EXTRA_CA_CERTS;

// A test of a missing image must not ask the developer's own Docker or Podman. Nothing listens here.
const NO_ENGINE = `unix://${join(import.meta.dirname, "none.sock")}`;
process.env.DOCKER_HOST = NO_ENGINE;
process.env.CONTAINER_HOST = NO_ENGINE;
delete process.env.DOCKER_CONTEXT;
