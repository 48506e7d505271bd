/** A served cluster in the web interface. It is apart from `adapters/serve/cluster`, so that only `serve --web` loads a web server. */
export { SimulatedSource, withOwnService } from "./source.js";
