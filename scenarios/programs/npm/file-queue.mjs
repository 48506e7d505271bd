// Queues a job, takes one in a transaction, and commits when the work is done.
import { setTimeout as sleep } from "node:timers/promises";
import { Queue } from "file-queue";

const queue = new Queue({ path: ".", persistent: false }, async () => {
  for (;;) {
    await new Promise((resolve) => queue.push(`${process.env.NAME}/${Date.now()}`, resolve));
    const [error, job, commit] = await new Promise((resolve) =>
      queue.tpop((...all) => resolve(all)),
    );
    if (error) continue;
    console.log(`say taken ${job}`);
    await sleep(1000);
    console.log(`say done ${job}`);
    await new Promise(commit);
  }
});
