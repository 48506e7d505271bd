import { existsSync } from "node:fs";
import { join } from "node:path";
import { Command, Option } from "commander";
import { writeProblem } from "../../../adapters/logfile/index.js";
import { TOKEN_NAME, TokenFolder } from "../../../adapters/web/index.js";
import type { Identity } from "../../../core/dashboard/index.js";
import { guarded, refuse } from "../../flags/live.js";
import { readData } from "./options.js";

export const tokensOf = (data: string): TokenFolder => new TokenFolder(join(data, "tokens"));

/** Reports the errors of the file system as those of `--data`. @throws FlagError */
export function inDataFolder<T>(data: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    if (!(error instanceof Error && "syscall" in error)) throw error;
    const { found, advice } = writeProblem(data, error);
    return refuse(
      "E_FLAG",
      "--data",
      `${found} in ${data}`,
      "a folder that can be written",
      advice,
    );
  }
}

/** `orrery update-service token`. Its commands also work while the service runs. */
export function tokenCommand(): Command {
  const role = new Option("--role <role>", "viewers can only read").choices(["admin", "viewer"]);
  return new Command("token")
    .description("add, list and revoke tokens, also while the service runs")
    .addCommand(
      subcommand("add", "print a new token", add)
        .argument("<name>", "its owner, who is the author of its changes")
        .addOption(role.default("viewer")),
    )
    .addCommand(subcommand("list", "list the names and roles of the tokens", list))
    .addCommand(
      subcommand("revoke", "revoke a token at once", revoke).argument("<name>", "its owner"),
    );
}

function subcommand(
  word: string,
  description: string,
  act: (tokens: TokenFolder, identity: Identity) => void,
): Command {
  const command = new Command(word)
    .description(description)
    .option("--data <folder>", "folder of the service (required)");
  return command.action(() =>
    guarded(async () => {
      const flags = command.optsWithGlobals<{ data?: string; role: Identity["role"] }>();
      const data = readData(flags);
      if (!existsSync(join(data, "log"))) {
        refuse(
          "E_FLAG",
          "--data",
          `no service in ${data}`,
          "the folder of a service",
          "Check the path and its permissions, or start the service once",
        );
      }
      const [name] = command.args;
      if (name !== undefined && !TOKEN_NAME.test(name)) {
        refuse(
          "E_FLAG",
          "<name>",
          JSON.stringify(name),
          "up to 64 letters, digits and . _ @ -",
          "Choose another name",
        );
      }
      inDataFolder(data, () => act(tokensOf(data), { name: name ?? "", role: flags.role }));
      return 0;
    }),
  );
}

function add(tokens: TokenFolder, identity: Identity): void {
  const found = `${identity.name}, which has a token`;
  console.log(
    tokens.add(identity) ??
      refuse("E_FLAG", "<name>", found, "a new name", "Revoke that token first"),
  );
}

function list(folder: TokenFolder): void {
  const { tokens, damaged } = folder.list();
  for (const { name, role, created } of tokens)
    console.log(`${role.padEnd(6)}  ${created.slice(0, 10)}  ${name}`);
  for (const name of damaged)
    console.error(`warning: the token of ${name} cannot be read, and gives no access`);
}

function revoke(tokens: TokenFolder, { name }: Identity): void {
  if (!tokens.revoke(name))
    refuse("E_FLAG", "<name>", name, "the name of a token", "See 'token list'");
  console.log(`revoked the token of ${name}`);
}
