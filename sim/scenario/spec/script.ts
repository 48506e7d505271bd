import type { Micros, NodeIndex } from "../../../core/kernel/index.js";
import type { Action } from "../actions/index.js";
import type { FaultKind } from "../fault-kinds/index.js";

/** What the body of `during()` can do to a run. */
export type TestAction =
  | { readonly kind: "operate"; readonly action: Action }
  | { readonly kind: "fault"; readonly fault: FaultKind; readonly duration: Micros }
  /** Calls an export of the Node program on a host. `args` is an array in JSON. */
  | {
      readonly kind: "call";
      readonly host: NodeIndex;
      readonly name: string;
      readonly args: string;
    }
  /** The last action. The run goes on until `endsAt`. */
  | { readonly kind: "end"; readonly endsAt: Micros };

/** An action of a test, which follows all other events of its time. The steps of a run repeat it without the test's code. */
export interface ScriptStep {
  readonly at: Micros;
  /** The action in words, such as `killed worker-1`. */
  readonly text: string;
  readonly does: TestAction;
}
