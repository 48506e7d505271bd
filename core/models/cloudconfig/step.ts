/** A file to write on the host. */
export interface FileToWrite {
  readonly path: string;
  readonly content: string;
  /** Encoding of `content`: "" (plain), `base64`, `gzip` or `gzip+base64`. */
  readonly encoding: string;
  /** `user:group`, or "" for root. */
  readonly owner: string;
  /** Octal mode bits. */
  readonly mode: number;
}

/**
 * One step of coreos-cloudinit on a host. Steps run in order (initialize/config.go). The first one
 * that fails ends the application; the steps before it are not undone.
 */
export type Step =
  | { readonly step: "set-hostname"; readonly hostname: string }
  | {
      /** For an existing user, only the password and the keys take effect. */
      readonly step: "user";
      readonly name: string;
      readonly passwordHash: string;
      readonly groups: readonly string[];
      readonly shell: string;
      readonly system: boolean;
    }
  | { readonly step: "authorize-keys"; readonly user: string; readonly keys: readonly string[] }
  /** Fetches keys over the network, and fails if the network does. */
  | { readonly step: "import-keys"; readonly user: string; readonly url: string }
  | { readonly step: "write-file"; readonly file: FileToWrite }
  | {
      /**
       * Merges lines of `KEY=value` into an environment file. Existing keys are replaced, other
       * lines stay.
       */
      readonly step: "merge-env-file";
      readonly path: string;
      readonly variables: readonly (readonly [string, string])[];
    }
  | {
      readonly step: "write-unit";
      readonly unit: string;
      readonly text: string;
      readonly directory: string;
    }
  | {
      readonly step: "write-drop-in";
      readonly unit: string;
      readonly name: string;
      readonly text: string;
      readonly directory: string;
    }
  | {
      readonly step: "mask" | "unmask" | "enable";
      readonly unit: string;
      readonly runtime: boolean;
    }
  | { readonly step: "daemon-reload" }
  | {
      /** Waits for the job before the next step. */
      readonly step: "unit-command";
      readonly unit: string;
      readonly command: UnitCommand;
    }
  /** Ends the application with coreos-cloudinit's error message. */
  | { readonly step: "fail"; readonly error: string };

export type UnitCommand =
  | "start"
  | "stop"
  | "restart"
  | "reload"
  | "try-restart"
  | "reload-or-restart"
  | "reload-or-try-restart";
