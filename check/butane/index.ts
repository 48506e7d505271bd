/**
 * A Butane or Ignition config as the subject of a check: equal hosts, whose units run real containers.
 *
 * Zincati and locksmithd are masked, so only the policy reboots a host. Units keep their own `Restart=`, so one without it gets
 * neither the drill of a kill nor the sweep. A known database beside another server is only killed. Other commands on the host,
 * such as `docker exec`, cannot reach a container's files. A Podman unit is ready as soon as its container starts, and a rootless
 * quadlet runs without a user namespace.
 */
export { scenarioOfConfig } from "./scenario.js";
