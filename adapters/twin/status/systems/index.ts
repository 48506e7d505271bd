/** The update systems that a look at a host knows. A new one is a file with its commands and its parser, and a row here. */
import { flatcar } from "./flatcar.js";
import { bootc, rpmOstree } from "./ostree.js";
import { packages } from "./packages.js";
import { rauc } from "./rauc.js";
import type { System } from "./system.js";
import { sysupdate } from "./sysupdate.js";

/** The first one whose test holds is that of the host. */
export const SYSTEMS: readonly System[] = [rauc, flatcar, rpmOstree, bootc, sysupdate, packages];
export { dpkgOrder, rpmOrder } from "./package-order.js";
export type { SystemStatus } from "./system.js";
