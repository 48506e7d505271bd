/** Serves the web interface, and decides who may read and change what is behind it. */
export type { DashboardSource } from "./source.js";
