import { Command, Option } from "commander";
import { addToken, TOKEN_NAME, type TokenStore } from "../../../adapters/protocols/web/index.js";
import type { Identity } from "../../../core/dashboard/index.js";
import { guarded, refuse } from "../../flags/live.js";
import { expectService, readStorage, withData } from "./storage.js";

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
  act: (tokens: TokenStore, identity: Identity) => Promise<void>,
): Command {
  const command = new Command(word)
    .description(description)
    .option("--data <folder>", "folder or postgres:// URL of the service (required)");
  return command.action(() =>
    guarded(async () => {
      const flags = command.optsWithGlobals<{ data?: string; role: Identity["role"] }>();
      const storage = readStorage("--data", flags.data);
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
      await withData("--data", async () => {
        await expectService("--data", storage);
        await act(storage.tokens, { name: name ?? "", role: flags.role });
      }).finally(() => storage.close());
      return 0;
    }),
  );
}

async function add(tokens: TokenStore, identity: Identity): Promise<void> {
  const found = `${identity.name}, which has a token`;
  console.log(
    (await addToken(tokens, identity)) ??
      refuse("E_FLAG", "<name>", found, "a new name", "Revoke that token first"),
  );
}

async function list(store: TokenStore): Promise<void> {
  const { tokens, damaged } = await store.list();
  for (const { name, role, created } of tokens)
    console.log(`${role.padEnd(6)}  ${created.slice(0, 10)}  ${name}`);
  for (const name of damaged)
    console.error(`warning: the token of ${name} cannot be read, and gives no access`);
}

async function revoke(tokens: TokenStore, { name }: Identity): Promise<void> {
  if (!(await tokens.revoke(name)))
    refuse("E_FLAG", "<name>", name, "the name of a token", "See 'token list'");
  console.log(`revoked the token of ${name}`);
}
