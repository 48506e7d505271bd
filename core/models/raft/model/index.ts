/**
 * The rules of the Raft paper and of etcd's library as a second, simple member. `judgeNode` compares a member with it
 * after every call, so a mistake shows at the first wrong decision, not when it has broken something.
 */
export { judgeNode, type NodeJudge } from "./judge.js";
export { MODEL_RULES } from "./rules.js";
