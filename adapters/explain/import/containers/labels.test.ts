import { expect, test } from "vitest";
import { greeted, greetings } from "../testing/forms.js";

const zap = (second: number): string =>
  `{"level":"info","ts":"2025-03-04T05:06:${second}.000Z","msg":"hello"}`;

/** The lines of two hosts, one after the other. Each begins and ends without a time. */
const LINES = [
  ["cp-1", "hello"],
  ["cp-1", zap(10)],
  ["cp-1", zap(30)],
  ["cp-2", "hello"],
  ["cp-2", zap(20)],
  ["cp-1", "hello"],
] as const;

const read = (texts: Readonly<Record<string, string>>) => {
  const imported = greeted(texts);
  const seen = greetings(imported).sort((a, b) => a.line - b.line);
  const { assumed, hosts, skipped } = imported.header.origin;
  return {
    seen: seen.map(({ host, at }) => `${host} ${at.slice(17, 19)}`),
    assumed,
    hosts,
    skipped,
  };
};

test.each([
  ["docker compose", "HOST  | ", false],
  ["docker-compose in colours", "\x1b[36mHOST    |\x1b[0m ", false],
  ["docker service", "etcd.1.x7@HOST    | ", false],
  ["kubectl", "[pod/etcd-HOST/etcd] ", false],
  ["grep -H", "logs/HOST.log:", false],
  ["grep -Hn", "HOST/syslog:17:", false],
  ["stern", "etcd-HOST etcd ", true],
  ["stern of all namespaces", "kube-system etcd-HOST etcd ", true],
  ["pdsh", "HOST: ", true],
  ["kubetail", "[etcd-HOST] ", true],
  ["goreman", "05:06:07 HOST | ", true],
  ["a collector with a time and a name", "2025-03-04T05:06:07Z HOST\t", true],
])("the labels of %s name the hosts", (_, label, isGuess) => {
  const lines = LINES.map(([host, line]) => label.replace("HOST", host) + line);
  const { seen, assumed, hosts } = read({ "merged.log": lines.join("\n") });
  expect(seen).toEqual(["cp-1 10", "cp-1 10", "cp-1 30", "cp-2 20", "cp-2 20", "cp-1 30"]);
  expect(hosts).toEqual(["cp-1", "cp-2"]);
  expect(assumed).toEqual(isGuess ? [expect.stringMatching(/merged\.log, such as ".*cp-1/)] : []);
});

test("hosts that began ever earlier don't turn the file around", () => {
  const lines = [30, 20, 10].flatMap((at) => [`h${at}  | banner`, `h${at}  | ${zap(at)}`]);
  const { records } = greeted({ "all.log": lines.join("\n") });
  const firsts = records.filter(({ kind }) => kind === "log.began");
  expect(firsts).toMatchObject([5, 3, 1].map((line) => ({ data: { source: { line } } })));
});

test("the labels of talosctl are addresses, also before its dmesg", () => {
  const lines = [
    `10.5.0.2: ${zap(10)}`,
    "10.5.0.3: kern:    info: [2025-03-04T05:06:20.1Z]: hello",
  ];
  expect(read({ "all.log": lines.join("\n") }).seen).toEqual(["10.5.0.2 10", "10.5.0.3 20"]);
});

test("a prefix that names nothing is skipped, and the answer says so", () => {
  const { seen, assumed } = read({ "cp-1.log": `17> ${zap(10)}\n18> ${zap(20)}` });
  expect(seen).toEqual(["cp-1 10", "cp-1 20"]);
  expect(assumed).toEqual([expect.stringContaining('such as "17>", is of no use')]);
});

test("labels are found after many lines without them", () => {
  const filler = Array.from({ length: 600 }, () => "2025-03-04 05:06:00,000 INFO: tick");
  const late = Array.from({ length: 100 }, () => `cp-2  | ${zap(20)}`);
  const { seen } = read({ "cp-1.log": [...filler, ...late].join("\n") });
  expect(seen).toEqual(late.map(() => "cp-2 20"));
});

test("a message that quotes a line, or has a bar, has no label", () => {
  const lines = [zap(10), `hello: ${zap(50)}`, "a | hello", zap(20)];
  expect(read({ "cp-1.log": lines.join("\n") }).hosts).toEqual(["cp-1"]);
});

test.each(["app[7]: ", "2025-03-04T05:06:07.000000000Z stderr F app: "])(
  "%s is no label",
  (prefix) => {
    const { hosts, assumed } = read({ "cp-1.log": `${prefix}${zap(10)}\n${prefix}${zap(20)}` });
    expect([hosts, assumed]).toEqual([["cp-1"], []]);
  },
);

test("a label that the files of several hosts share is no host", () => {
  const text = `etcd-1  | ${zap(10)}\netcd-1  | ${zap(20)}`;
  expect(read({ "a.log": text, "b.log": text }).hosts).toEqual(["a", "b"]);
});

test.each([
  "root@HOST:~# tail -n 80 /var/log/etcd.log",
  "[core@HOST ~]$ sudo crictl logs 4c1e",
  "me@laptop:~$ kubectl -n kube-system logs --tail 80 etcd-HOST",
  "$ ssh -i key core@HOST cat etcd.log",
  "### HOST",
])("in a ticket, %s says whose lines follow", (heading) => {
  const part = (host: string, second: number): string =>
    `${heading.replace("HOST", host)}\n\`\`\`\n${zap(second)}\n\`\`\`\nhello again\n`;
  const text = `# etcd is down\n\nhello, writes have failed.\n${part("cp-1", 10)}${part("cp-2", 20)}`;
  expect(read({ "ticket.md": text })).toMatchObject({
    seen: ["cp-1 10", "cp-2 20"],
    hosts: ["cp-1", "cp-2"],
    assumed: [expect.stringContaining("prompt or heading")],
  });
});

test("lines that a terminal broke are joined", () => {
  const message = `${"a long way ".repeat(12)}to say hello`;
  const line = `Mar 04 05:06:07 h1 app[7]: ${message}`;
  const entries = greetings(greeted({ "h1.log": line.replace(/.{80}/g, "$&\n") }));
  expect(entries).toMatchObject([{ message }]);
});

test("a pasted error is read, but not a document, a script or the output of a tool in a bundle", () => {
  const text = "[init] Using Kubernetes version: v1.30.0\nerror execution phase preflight: no way";
  const others = ["README.txt", "a.yaml", "doc/install.md", "sos_commands/kubeadm/version.txt"];
  const files = Object.fromEntries(["kubeadm.txt", ...others].map((name) => [name, text]));
  const { skipped } = read({
    ...files,
    install: `#!/bin/sh\n${text}`,
    wgetrc: "tries = 3\n# Retry if the connection is refused.",
    "manual.md": `${"Some text.\n".repeat(80)}\`\`\`\n${text}\n\`\`\``,
  });
  expect(skipped.map(({ file }) => file)).toEqual([...others, "install", "wgetrc", "manual.md"]);
});

test("the logs between the objects of a cluster's dump are read", () => {
  const list = '{\n  "items": []\n}';
  const logs = [1, 2].map((i) => {
    const name = `logs for container etcd of pod kube-system/etcd-cp-${i} ====`;
    return `==== START ${name}\n${zap(10 * i)}\n==== END ${name}\n${list}`;
  });
  expect(read({ "dump.txt": [list, ...logs].join("\n") }).seen).toEqual(["cp-1 10", "cp-2 20"]);
});

test("in the logs of minikube, the containers are on its one host, and the tool is none", () => {
  const lines = [
    "==> Last Start <==\nW0304 05:06:01.000000 7 logs.go:284] No container was found",
    "==> Docker <==\nMar 04 05:06:07 h1 dockerd[7]: up",
    `==> etcd [0123456789ab] <==\n${zap(20)}`,
    `==> etcd [ba9876543210] <==\n${zap(10)}`,
  ];
  expect(read({ "logs.txt": lines.join("\n") }).hosts).toEqual(["h1"]);
});

test("a weekday before the date is no host", () => {
  const lines = [1, 2, 3].map((i) => `Mon Mar  2 12:00:0${i} 2026: check ${i} has failed`);
  expect(read({ "lb-1.log": lines.join("\n") }).hosts).toEqual(["lb-1"]);
});
