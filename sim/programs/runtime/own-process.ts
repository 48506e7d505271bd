import { SimulatedProcess } from "./process.js";

export const OWN_CODE = { isJavaScript: true, patience: 1 } as const;

/** A process in which the runtime's own code runs. */
export class OwnProcess extends SimulatedProcess {
  override note(): void {}

  override survives(): boolean {
    return true;
  }

  override fail(error: unknown): void {
    this.run.schedule(this.run.at, () => {
      throw error;
    });
  }
}

/** A process in which the runtime calls a module of the user. */
export class GuestProcess extends OwnProcess {
  onError: (error: unknown) => void = () => {};

  override fail(error: unknown): void {
    this.onError(error);
  }

  override exit(): void {
    this.onError(new Error("it called process.exit"));
  }
}
