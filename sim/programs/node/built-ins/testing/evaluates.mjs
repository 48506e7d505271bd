// Runs its argument as the body of an async function, and says the result or the error's message.
import { createRequire } from "node:module";

const AsyncFunction = (async () => {}).constructor;

export default async function main({ say }) {
  const body = new AsyncFunction("require", Buffer.from(process.argv[2], "hex").toString());
  say("result", await body(createRequire(import.meta.url)).catch((error) => error.message));
}
