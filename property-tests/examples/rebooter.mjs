const key = "/rebooter/lock";

/** Reboots each host once. The host holds a lock in etcd until it is back. */
const rebooter = {
  program: "rebooter",
  create: ({ host, boot }) => ({ host, isBack: boot > 1 }),
  step({ host, isBack }, stimulus, _now, { facts, effects }) {
    const tryLater = () => effects.push({ kind: "arm-timer", timer: "try", delay: 5_000_000 });
    if (stimulus.kind === "start") tryLater();
    else if (stimulus.kind === "timer") {
      const request = isBack
        ? { op: "delete", key, prevValue: host }
        : { op: "put", key, value: host, prevExist: false };
      effects.push({ kind: "etcd-call", id: 1, request, timeout: 3_000_000 });
    } else if (!stimulus.reply.ok) tryLater();
    else if (isBack) facts.push({ kind: "rebooter.unlocked" });
    else {
      facts.push({ kind: "rebooter.locked", index: stimulus.reply.etcdIndex });
      effects.push({ kind: "reboot", reason: "rebooter has the lock" });
    }
  },
};

export default {
  daemons: [rebooter],
  facts: {
    "rebooter.locked": "{host} took the rebooter's lock at index {index}",
    "rebooter.unlocked": "{host} released the rebooter's lock",
  },
  invariants: {
    "rebooter-one-host": {
      about: "a host gets the lock only while all hosts are up",
      holds: (now, fact) => fact.kind !== "rebooter.locked" || now.hosts.every(({ up }) => up),
    },
  },
};
