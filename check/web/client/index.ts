/** What the built-in client does for a web application, in the programs' thread. Begin with `work.ts`. */
export { DROPPED } from "./recording/index.js";
export {
  type DoorMessage,
  type HarEntry,
  isAsset,
  isRead,
  proposalsIn,
  readHar,
  Visit,
  visitFileOf,
} from "./visit/index.js";
export { webWork } from "./work.js";
