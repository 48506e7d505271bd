/** Trials of all routes: each recorded write is sent again after a rewind of the databases. `check/client/trials/README.md` has the design. */
export { runRoutes } from "./run.js";
