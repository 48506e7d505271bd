/** Starts worker threads, and sets how V8 keeps their heaps. It loads nothing of the simulator. */

export { allocateYoung, keepHeapSmall } from "./heap.js";
export { startThread } from "./start.js";
