import type { EtcdStimulus } from "../../models/etcd/index.js";
import type { DaemonKind } from "../context.js";
import { versionOfImage } from "../etcd-image.js";
import { stepMember } from "../etcd-member.js";
import { startEtcd, stopEtcd } from "../etcdprocess.js";

/** etcd, as a member or a proxy. Its ticks and heartbeats take the short way of `quiet.ts` and `alone.ts`. */
export const etcdDaemon: DaemonKind<EtcdStimulus> = {
  name: "etcd",
  address: "etcd",
  matches: (program) => program === "etcd" || program === "etcd2" || program === "etcd-wrapper",
  start(step, daemon, argv) {
    // Flatcar's wrapper runs the image that these variables name.
    const { ETCD_IMAGE: image, ETCD_IMAGE_TAG: tag = "" } = daemon.environment;
    const isWrapper = argv[0]?.endsWith("etcd-wrapper") === true;
    const version = isWrapper ? versionOfImage(image || `etcd:${tag}`) : undefined;
    if (version !== undefined) daemon.version = version;
    startEtcd(step, daemon, argv);
  },
  deliver: stepMember,
  signal(step, signal) {
    const isCaught = signal === "SIGTERM" || signal === "SIGINT";
    if (!isCaught || step.host.etcd?.serving !== true) return false;
    stepMember(step, { kind: "terminate" });
    return true;
  },
  stop: stopEtcd,
  clear(host) {
    host.etcd = null;
  },
};
