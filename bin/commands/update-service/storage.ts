import { ignoredParameters } from "../../../adapters/clients/postgres/index.js";
import { writeProblem } from "../../../adapters/files/orlog/index.js";
import {
  DatabaseStorage,
  DataProblem,
  FolderStorage,
  type Storage,
} from "../../../adapters/update-service/index.js";
import { printable } from "../../../core/view/index.js";
import { FlagError, refuse } from "../../flags/live.js";

/** A mistyped URL must not become a folder with a password in its name. */
const URL_LIKE = /^(postgres(ql)?:|[a-z][\w+.-]+:\/\/)/i;

/** Returns the folder or the database that an option names, and touches neither. @throws FlagError */
export function readStorage(flag: string, text: string | undefined): Storage {
  if (!text)
    refuse(
      "E_FLAG",
      flag,
      "no folder",
      "the folder or the database of the service",
      `Add ${flag} ./updates`,
    );
  try {
    if (!URL_LIKE.test(text)) return new FolderStorage(text);
    const storage = new DatabaseStorage(text);
    for (const warning of ignoredParameters(text)) console.error(printable(`warning: ${warning}`));
    return storage;
  } catch (error) {
    if (!(error instanceof DataProblem)) throw error;
    const { found, expected, advice } = error.diagnostic;
    return refuse("E_FLAG", flag, found, `a folder, or ${expected}`, advice);
  }
}

/** Reports the problems of a storage, and the errors of the file system, as those of an option. @throws FlagError */
export async function withData<T>(flag: string, work: () => T | Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    if (error instanceof DataProblem) throw new FlagError(error.diagnostic);
    if (!(error instanceof Error && "syscall" in error)) throw error;
    const { found, advice } = writeProblem("", error);
    const where = "path" in error ? ` at ${error.path}` : "";
    return refuse("E_FLAG", flag, found + where, "a folder that can be written", advice);
  }
}

/** @throws FlagError unless a service was started on the storage */
export async function expectService(flag: string, storage: Storage): Promise<void> {
  if (await storage.exists()) return;
  refuse(
    "E_FLAG",
    flag,
    `no service in ${storage.name}`,
    "the folder or the database of a service",
    "Check the name and its permissions, or start the service once",
  );
}
