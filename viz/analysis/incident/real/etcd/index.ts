/**
 * Problems of etcd and their causes, from what its members report about themselves and each other. No member sees a fault of
 * the network, so these rules compare who lost the leader, who heard whom, and who went on logging.
 */
export { APART_RULES } from "./apart.js";
export { ENDED_RULES, UNIT_RULES } from "./ended.js";
export { memberProblems, WARNING_RULES, WRITES_RULES } from "./problems.js";
export { QUORUM_RULES } from "./quorum.js";
