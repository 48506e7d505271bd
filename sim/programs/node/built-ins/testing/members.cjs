// Lists the globals, and the functions of the given modules and objects, as a new thread has them.
const { parentPort, workerData } = require("node:worker_threads");

function attempt(task) {
  try {
    return task();
  } catch {
    return undefined;
  }
}

const membersOf = (owner = {}) =>
  Object.getOwnPropertyNames(owner).filter(
    (name) => owner === globalThis || typeof attempt(() => owner[name]) === "function",
  );

const found = {};
for (const path of workerData.globals) {
  found[path] = membersOf(path.split(".").reduce((outer, name) => outer?.[name], globalThis));
}
for (const id of workerData.modules) found[id] = membersOf(attempt(() => require(`node:${id}`)));
parentPort.postMessage(found);
