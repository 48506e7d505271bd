import { deadLinks, readSite, unlistedPages } from "./flaws.js";

// npm run docs:check, after npm run docs
const site = readSite("dist/site");
const flaws = [...deadLinks(site), ...unlistedPages(site)];
for (const flaw of flaws) console.error(flaw);
console.log(`${site.pages.size} pages, ${flaws.length} flaws`);
if (flaws.length > 0) process.exitCode = 1;
