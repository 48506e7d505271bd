import { defineFault } from "./define.js";
import { HOST } from "./targets.js";

/** As the OOM killer does. The host does not know the containers of pods, so their kubelet picks one when it sees the fault. */
export const killContainer = defineFault({
  kind: "kill-container",
  about: "SIGKILL to one container of the pods on a node, which its kubelet then restarts",
  on: HOST,
  isEffect: ({ id }, { kind, fields }) => kind === "kubelet.event" && fields.fault === id,
  begin: () => () => {},
});
