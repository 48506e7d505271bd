/** State of a job in the registry. */
export type JobState = "inactive" | "loaded" | "launched";
