import type { Link } from "./link.js";
import type { Store } from "./store.js";

export interface Account {
  readonly user: string;
  readonly password: string;
}

/** A database that has a port. */
export interface Kind {
  readonly name: string;
  readonly port: number;
  readonly schemes: RegExp;
  /** The accounts that may change everything, from the variables with which its official image starts. */
  accounts(valuesOf: (name: RegExp) => string[]): Account[];
  /** Gives a store for each database of the server, and none for a replica. @param place - begins their keys */
  open(dial: () => Link, account: Account, place: string): Promise<Store[]>;
}
