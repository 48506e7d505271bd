#!/usr/bin/env node
const words = process.argv.slice(2);
const hasScreen = words[0] === "replay" && process.stdin.isTTY && process.stdout.isTTY;
const opening = hasScreen ? (await import("./opening.js")).drawOpening(words.slice(1)) : null;
await (await import("./main.js")).main(opening);

export {};
