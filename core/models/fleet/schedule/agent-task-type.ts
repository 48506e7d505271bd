/** Types of tasks that an agent carries out. */
export type AgentTaskType =
  "UnloadUnit" | "LoadUnit" | "ReloadUnitFiles" | "StopUnit" | "StartUnit";
