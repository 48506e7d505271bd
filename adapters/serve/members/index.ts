/** Serves the simulated members of etcd to simulated programs, with the services that `orrery serve` has. */
export { Members } from "./members.js";
