import { redacted } from "../../adapters/explain/import/index.js";
import { FORMS, WRITTEN } from "../../adapters/explain/import/testing/forms.js";
import { importTexts } from "../../adapters/explain/import/testing/import-texts.js";
import { LogEncoder } from "../../core/kernel/index.js";
import { fieldsOf, numberOf } from "../../core/view/index.js";
import { problemsIn, storyOf } from "../../viz/analysis/incident/index.js";
import { Timeline } from "../../viz/analysis/timeline/index.js";
import type { Corpus } from "./corpus.js";
import { gist, promise, size } from "./promises.js";

const MESSAGES: readonly string[] = [
  "kernel: Linux version 6.6.1-flatcar",
  "systemd[1]: Starting etcd.service - etcd...",
  "etcd[7]: starting member a1 in cluster c1",
  "etcd[7]: added member b2 [http://10.0.0.2:2380] to cluster c1",
  "etcd[7]: a1 [logterm: 2, index: 9] sent MsgVote request to b2 at term 3",
  "etcd[7]: a1 became leader at term 3",
  "etcd[7]: raft.node: a1 elected leader a1 at term 3",
  'etcd[7]: {"level":"warn","ts":"2025-03-04T05:06:17.5Z","caller":"a.go:1","msg":"prober detected unhealthy status","remote-peer-id":"b2","error":"dial tcp 10.0.0.2:2380: i/o timeout"}',
  "etcd[7]: a1 stepped down to follower since quorum is not active",
  "etcd[7]: raft.node: a1 lost leader a1 at term 3",
  "etcd[7]: cannot commit tx (write db: no space left on device)",
  "systemd[1]: etcd.service: Main process exited, code=killed, status=9/KILL",
  "systemd[1]: etcd.service: Failed with result 'signal'.",
  "systemd[1]: a.target: Found ordering cycle on b.service/start",
  "kernel: Out of memory: Killed process 7 (etcd) token=abc123",
  "update_engine[9]: I0304 05:06:25.000000 9 a.cc:1] Update successfully applied, waiting to reboot.",
  "locksmithd[8]: Failed to acquire lock: semaphore is at 0. Retrying in 5m0s.",
  'kured[5]: time="2025-03-04T05:06:27Z" level=warning msg="Lock already held: h2"',
  "kubelet[4]: E0304 05:06:28.000000 4 a.go:1] PLEG is not healthy: pleg was last seen active 3m1s ago",
  "systemd-logind[3]: System is rebooting.",
];

/** Each form of a line, and parts of the journal of a host in trouble. A form feed begins another file. */
export function logsCorpus(): Corpus {
  const lines = MESSAGES.map((message, i) => `Mar 04 05:06:${10 + i} h1 ${message}`);
  const parts = lines.map((_, i) => lines.slice(i, i + 5).join("\n"));
  const pair = `${lines.slice(2, 11).join("\n")}\n\f${lines.slice(4, 7).join("\n").replaceAll("h1", "h2")}`;
  const table = "5m  Warning  NodeNotReady  node/h1  Node h1 status is now: NodeNotReady";
  const words = [
    "\f",
    "\n-- Reboot --\n",
    "\n==> h2.log <==\n",
    "\nh2  | ",
    "\nh2: ",
    "\nroot@h2:~# ",
    "[    1.000000] ",
    "localhost",
    "__proto__",
    "constructor",
    "Dec 31",
    "9999",
  ];
  return {
    seeds: [...Object.values(FORMS), ...parts, pair, pair, table],
    words: [...words, ...MESSAGES],
  };
}

/** Imports and explains a text. */
export function explainFuzzedLogs(text: string): string[] {
  const files = Object.fromEntries(text.split("\f", 5).map((part, i) => [`h${i + 1}.log`, part]));
  const read = importTexts(files, {}, WRITTEN);
  const { header, records } = text.length % 16 === 0 ? redacted(read) : read;
  const lines = text.split("\n").length;
  let before = 0;
  for (const { at, data } of records.slice(0, -1)) {
    const line = numberOf(fieldsOf(fieldsOf(data).source), "line");
    promise(line >= 1 && line <= lines, `line ${line} of ${lines}`);
    promise(Number.isSafeInteger(at) && at >= before, `the time ${at} follows ${before}`);
    before = at;
  }
  if (text.length % 8 === 0) {
    const encoder = new LogEncoder();
    encoder.header(header);
    for (const record of records) encoder.record(record);
  }
  const traits = [
    ...new Set(records.map(({ kind }) => kind)),
    size("hosts", header.origin.hosts.length),
  ];
  if (header.origin.files.length === 0) return traits;
  const timeline = Timeline.of(header, records);
  const { sentence, rootCause } = storyOf(timeline, problemsIn(timeline)[0]);
  promise(sentence !== "", "an explanation has words");
  return [...traits, `cause ${gist(rootCause.kind)}`];
}
