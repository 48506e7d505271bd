/** Docker's restart policies, as `ShouldRestart` of its package restartmanager applies them. */
import type { ServiceSpec } from "./schema/servers.js";

/** Whether Docker starts a container again. It does not look at the limit of retries. */
export const restartsAfter = ({ policy = "always" }: ServiceSpec, hasFailed: boolean): boolean =>
  policy === "always" || (policy === "on-failure" && hasFailed);

/** Such a file is probably for development, where somebody runs `docker compose up` after a reboot. */
export const lacksPolicies = (services: readonly ServiceSpec[]): boolean =>
  services.every(({ policy }) => policy === "no");
