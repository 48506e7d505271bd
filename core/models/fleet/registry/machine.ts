/** A live machine as the registry lists it, with dynamic metadata merged in. */
export interface MachineState {
  /** "" if only the machine's directory is left in the registry. */
  readonly id: string;
  readonly metadata: Readonly<Record<string, string>>;
}
