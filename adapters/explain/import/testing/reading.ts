/** What tests of whole cases need to read their files as an import does. */
export { placeOf } from "../containers/index.js";
export { sourcesAt, Unpacker } from "../sources/index.js";
