/** The state of a host's operating system: its release, its slots, its update agent and its etcd member. */
export type {
  AgentStatus,
  HostReading,
  HostStatus,
  MemberStatus,
  SlotStatus,
  UpdateSystem,
} from "./status.js";
