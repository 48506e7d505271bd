/** As much of a TLS client as the probes and hooks of a kubelet need. */

export { NO_TLS_BUT_HTTP, TlsClient } from "./client.js";
