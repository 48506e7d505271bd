// Takes jobs from queue.mjs. It repeats each request until that has a reply.
import { connect } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";

function askOnce(request) {
  return new Promise((resolve) => {
    const socket = connect(7000, "queue-1");
    const timer = setTimeout(() => socket.destroy(), 2000);
    socket.write(`${JSON.stringify(request)}\n`);
    socket.on("error", () => {});
    socket.on("data", (line) => {
      resolve(JSON.parse(line));
      socket.destroy();
    });
    socket.on("close", () => {
      clearTimeout(timer);
      resolve(null);
    });
  });
}

async function ask(request) {
  for (;;) {
    const reply = await askOnce(request);
    if (reply !== null) return reply;
    await sleep(500);
  }
}

export const addJob = ({ id }) => ask({ type: "add", id });

export default async function main({ say }) {
  for (;;) {
    const { id } = await ask({ type: "take" });
    if (id !== undefined) say("started", id);
    await sleep(500);
    if (id !== undefined) await ask({ type: "done", id });
  }
}
