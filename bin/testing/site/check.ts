import { wholeProgram } from "../../commands/program.js";
import { commandsBelow, optionsOf } from "../cli-reference.js";
import { deadLinks, missingOptions, readSite, unlistedPages } from "./flaws.js";

// npm run docs:check, after npm run docs
const site = readSite("dist/site");
const program = await wholeProgram();
const flaws = [...deadLinks(site), ...unlistedPages(site), ...missingOptions(site, program)];
const options = commandsBelow(program).flatMap(optionsOf);
for (const flaw of flaws) console.error(flaw);
console.log(`${site.pages.size} pages, ${options.length} options, ${flaws.length} flaws`);
if (flaws.length > 0) process.exitCode = 1;
