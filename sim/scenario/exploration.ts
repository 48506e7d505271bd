/** What a first run may find out for a check, so that its user need not give it. No file or log has these values. */

/** What the files of a project suggest. No language is parsed for them, because each guess is tried. */
export interface Hints {
  /** Routes, in which each parameter is `{}`. */
  readonly paths: readonly string[];
  /** Names that a body may have, the likeliest first. */
  readonly fields: readonly string[];
  /** The same for the files whose paths have a word, by that word in lower case and without a final s. */
  readonly fieldsNear: Readonly<Record<string, readonly string[]>>;
  /** Users that the service may have from its first start on. */
  readonly accounts: readonly { readonly user: string; readonly password: string }[];
  /** OpenAPI documents. */
  readonly apis: readonly unknown[];
  /** The file of the first one, from the project's folder. */
  readonly apiFile?: string;
}

/** Servers of a Compose file that may take the client's requests. */
export interface Entrance {
  /** Their hosts, the likeliest first. Only those of one group can be replicas of each other. */
  readonly groups: readonly (readonly string[])[];
  /** Their published ports. Default: the ports that they open and do not publish. */
  readonly ports?: readonly number[] | undefined;
}

/** Asks the first run for requests. The workload's own ports and requests are only placeholders then. */
export interface Discovery {
  readonly hints: Hints;
  /** What the user has given. */
  readonly ports?: readonly number[] | undefined;
  readonly write?: string | undefined;
  readonly read?: string | undefined;
  readonly login?: Hints["accounts"][number] | undefined;
  /** Whether the check has a migration to try. A request that fails for a missing table then ends the search. */
  readonly hasMigration?: boolean | undefined;
  /** With `--tests` and without a request of the user's: the only source of the write. The guesses get a run of their own, with empty disks. */
  readonly source?: "tests" | "guesses" | undefined;
  /** For `orrery record`: the channel through which a real browser reaches the servers. Nothing is looked for then. */
  readonly door?: string | undefined;
}

/** A write that was read back, and the servers that took it. */
export interface FoundRequests {
  readonly servers: readonly { readonly host: string; readonly port: number }[];
  readonly write: string;
  readonly read: string;
  readonly setup: readonly string[];
  readonly headers: readonly string[];
  /** Whether the write and the read name requests of `--tests`. */
  readonly replay?: true;
  /** Where the guess came from, such as `the form at /notes/new`. */
  readonly origin: string;
  /** Where the service's OpenAPI document is, as `--openapi` takes it. */
  readonly openapi?: string;
}
