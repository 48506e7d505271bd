/**
 * Reads the log of an update service as a timeline. It loads the service's code, so commands import it only for such a log.
 *
 *     const timeline = ServiceLog.open("./updates", false, onError)?.timeline();
 */
export { ServiceLog } from "./service-log.js";
