import { etcdHistory } from "orrery";

export const always = { "etcd keeps the promises of its API": etcdHistory() };

/** The members that have answered a read or a write which began in the 20 s before `end`. */
function serving(now, end) {
  const recent = (word) =>
    now.said(word).filter(({ seconds }) => seconds > end - 20 && seconds <= end);
  const idOf = ({ who, value }) => `${who} ${value.id}`;
  const answered = new Set(
    recent("response")
      .filter(({ value }) => value.message)
      .map(idOf),
  );
  const served = recent("request").filter(
    (each) => ["Range", "Put", "Txn"].includes(each.value.call) && answered.has(idOf(each)),
  );
  return new Set(served.map(({ value }) => value.member));
}

// If a follower loses power while it receives a snapshot, its leader learns that only from TCP's keepalive, after 30 s.
export const calmEnd = "50s";

export const eventually = {
  "most members serve": (now) => 2 * serving(now, now.seconds - 20).size > now.hosts.length,
  "every member serves": (now) => serving(now, now.seconds).size === now.hosts.length,
};
