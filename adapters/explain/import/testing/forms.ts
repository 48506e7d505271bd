import { fieldsOf } from "../../../../core/view/index.js";
import type { Entry } from "../entry.js";
import type { ImportOptions } from "../importer.js";
import type { Program } from "../program.js";
import type { Imported } from "../records.js";
import { importTexts } from "./import-texts.js";

/** When the files of tests were written. */
export const WRITTEN = Date.UTC(2025, 5, 1) * 1_000;

/** Makes a fact of each message that contains `hello`. */
export const GREETER: Program = {
  name: "greeter",
  tags: /^/,
  messages: [{ match: "hello", says: (_, entry) => ({ kind: "test.seen", data: { entry } }) }],
};

/** The entries that `GREETER` saw, with their final times and hosts. */
export function greetings({
  header,
  records,
}: Imported): (Omit<Entry, "at"> & { readonly at: string })[] {
  return records
    .filter(({ kind }) => kind === "test.seen")
    .map(({ at, host, data }) => {
      const time = new Date(Date.parse(header.origin.started) + at / 1_000).toISOString();
      return { ...(fieldsOf(data).entry as Entry), host, at: time };
    });
}

export const greeted = (
  texts: Readonly<Record<string, string>>,
  options: ImportOptions = {},
): Imported => importTexts(texts, { programs: [GREETER], ...options }, WRITTEN);

const AT = "2025-03-04T05:06:07.000Z";
const MICROS = String(Date.parse(AT) * 1_000);
const JOURNAL = {
  __REALTIME_TIMESTAMP: MICROS,
  _HOSTNAME: "h1",
  SYSLOG_IDENTIFIER: "app",
  MESSAGE: "hello",
};
const EVENT = {
  kind: "Event",
  involvedObject: { kind: "Node", name: "h1" },
  message: "hello",
  firstTimestamp: AT,
};

/** The message `hello` of the host `h1` at 05:06:07 UTC on 4 March 2025, in each form. */
export const FORMS: Readonly<Record<string, string>> = {
  short: "Mar 04 05:06:07 h1 app[7]: hello",
  "short-precise": "Mar 04 05:06:07.000000 h1 app[7]: hello",
  "short-iso": "2025-03-04T06:06:07+0100 h1 app[7]: hello",
  "short-full": "Tue 2025-03-04 06:06:07 CET h1 app[7]: hello",
  "short-unix": `${MICROS.slice(0, -6)}.000000 h1 app[7]: hello`,
  "with-unit": "Tue 2025-03-04 05:06:07 UTC h1 app.service[7]: hello",
  "no hostname": "Mar 04 05:06:07 app[7]: hello",
  "a header":
    "-- Logs begin at Sat 2025-03-01 00:00:00 JST, end at Wed 2025-03-05 00:00:00 JST. --\nMar 04 14:06:07 h1 app: hello",
  "a header without an end":
    "-- Logs begin at Sat 2025-02-01 00:00:00 UTC. --\nMar 04 05:06:07 h1 app: hello",
  German: "Mär 04 05:06:07 h1 app[7]: hello",
  Russian: "мар 04 05:06:07 h1 app[7]: hello",
  Japanese: " 3月 04 05:06:07 h1 app[7]: hello",
  colours: "Mar 04 05:06:07 h1 app[7]: \x1b[0;1;31mhello\x1b[0m",
  "NULs of a power cut": "\0\0\0Mar  4 05:06:07 h1 app: hello",
  json: JSON.stringify(JOURNAL),
  "json with bytes": JSON.stringify({ ...JOURNAL, MESSAGE: [...Buffer.from("\x1b[1mhello")] }),
  "cut json": `${JSON.stringify({ ...JOURNAL, _CMDLINE: "/bin/app" }).slice(0, -4)}>`,
  "json-pretty": JSON.stringify(JOURNAL, null, "\t"),
  export: `__CURSOR=s=1\n__REALTIME_TIMESTAMP=${MICROS}\nMESSAGE\n\x05\0\0\0\0\0\0\0hello\n_HOSTNAME=h1\n\n`,
  verbose: `Tue 2025-03-04 05:06:07.000000 UTC [s=${"0".repeat(32)};i=1]\n    _HOSTNAME=h1\n    MESSAGE=hello`,
  "RFC 5424": `<30>1 ${AT} h1 app 7 - - hello`,
  "dmesg -T": "[Tue Mar  4 05:06:07 2025] hello",
  "CRI in parts": `${AT} stderr P hel\n${AT} stderr F lo`,
  "docker in parts": `{"log":"hel","stream":"stderr","time":"${AT}"}\n{"log":"lo\\n","stream":"stderr","time":"${AT}"}`,
  kubectl: "[pod/etcd-h1/etcd] 2025-03-04T05:06:07.000000000Z hello",
  "docker compose": "h1  | 2025-03-04T05:06:07.000000000Z INFO hello",
  stern: `+ etcd-h1 › etcd\netcd-h1 etcd {"level":"info","ts":"${AT}","msg":"hello"}\netcd-h1 etcd ${AT} INFO bye`,
  "a prompt": "root@h1:~# tail etcd.log\n2025-03-04 05:06:07,000 INFO: hello",
  "logrus on a terminal": `INFO[${AT}] hello      node=h1`,
  PostgreSQL: "2025-03-04 05:06:07.000 UTC [7] LOG:  hello",
  zap: `{"level":"info","ts":"${AT}","caller":"a.go:1","msg":"hello","took":"1s"}`,
  "zap in a journal of another zone": `Mar 04 00:06:09 h1 app[7]: {"level":"info","ts":"${AT}","msg":"hello"}`,
  capnslog: "2025-03-04 05:06:07.000000 W | etcdserver: hello",
  "Go's log": "raft2025/03/04 05:06:07 INFO: hello",
  klog: 'I0304 05:06:07.000000    7 a.go:1] "hello" pod="a/b" text=<\n\tmore\n >',
  Chromium: "[0304/050607:INFO:a.cc(1)] hello",
  logrus: `time="${AT}" level=info msg="hello" node=h1`,
  env_logger: "Mar 04 05:06:07 h1 app[7]: [INFO  app::main] hello",
  "events in JSON": JSON.stringify({ apiVersion: "v1", items: [EVENT], kind: "List" }, null, 4),
  "events in one line": JSON.stringify({ kind: "EventList", items: [EVENT] }),
  "events in YAML": `apiVersion: v1\nitems:\n- eventTime: "${AT}"\n  note: hello\n  regarding:\n    kind: Node\n    name: h1\nkind: List`,
};
