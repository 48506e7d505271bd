/** A command of `orrery ctl` that is not carried out. Its message says why. */
export class Refusal extends Error {}
