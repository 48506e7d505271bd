/**
 * Reads all rows of the simulated databases, and puts them back. The client dials only within the simulation, so no real database can
 * be rewound. Each protocol has the few lines that this needs, because a driver's timers and threads would not repeat.
 */
export { minus, type Snapshot, StoreError, type Table } from "./store.js";
export { Stores } from "./stores.js";
