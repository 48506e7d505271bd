import { isGeneralName } from "./place.js";

/** The prompts of Debian, Red Hat and Flatcar, and one without a host. */
const PROMPT = /^(?:\[?[\w.-]{1,32}@([\w.-]{1,253})[: ]\S{0,200} ?[#$%]|\$)(?: (.*)|$)/;

/** Other prompts with the home folder, as in `vm ~ > ` and `vm:~ # `. */
const HOME_PROMPT =
  /^(?:\([\w.-]{1,40}\) )?(?:[\w.@-]{1,286}[: ])?~(?:\/\S{0,200})? ?[#$%>](?: ([a-z./].*)|$)/;

/** A message may begin like any other prompt, as in `disk /var > 90%`. So a usual command must follow. */
const ANY_PROMPT =
  /^(?:[^\s#$%>]{1,286} {1,2}){0,2}[^\s#$%>]{0,286}[#$%>❯➜»] {1,2}(?:~ )?((?:sudo|(?:system|journal|kube|etcd|fleet|cri)ctl|dmesg|(?:docker|podman) (?:logs|ps)|(?:cat|tail|grep|ssh) [-/'"]\S*)(?: .*|$))/;

/** A name with a digit, as a heading of Markdown or between rules. Without a digit it is more likely a word. */
const TITLE = /^(?:#{1,6}|[=*-]{2,40}) ?([a-z][\w.-]{0,99}\d[\w.-]{0,99}?):? ?[=*-]{0,40}$/;

/** Commands that print the log of another place, or the drain of another node, than the host of the prompt. The first that names one counts. */
const REMOTE: readonly (readonly [pattern: RegExp, origin: (name: string) => string])[] = [
  [
    /\b(?:kubectl|oc|k) (?:.* )?logs (.*)/,
    (pod) => `pods/${pod.replace(/^pods?\//, "")}/log/0.log`,
  ],
  [/\b(?:kubectl|oc|k) (?:.* )?drain (.*)/, (node) => node.replace(/^no(?:des?)?\//, "")],
  [/\b(?:docker|podman) logs (.*)/, (name) => name],
  [/\bssh (.*)/, (target) => target.replace(/.*@/, "")],
];

/** The options of these commands that take a value, and the others. */
const OPTION =
  /(?:^| )(?:(?:-[ncilo]|--(?:namespace|container|context|tail|since|timeout|grace-period|(?:pod-)?selector|kubeconfig)) \S+|-\S+)/g;

/**
 * Reads a line of pasted text that says whose lines follow: a prompt with its command, or a heading.
 *
 * @returns the origin as a path; "" if the line names none, and null if it is no such line
 */
export function originAfter(line: string): string | null {
  const prompt = PROMPT.exec(line);
  const other = prompt === null ? (HOME_PROMPT.exec(line) ?? ANY_PROMPT.exec(line)) : null;
  if (prompt === null && other === null) return TITLE.exec(line)?.[1] ?? null;
  // The first word of another prompt may be a user as well as a host.
  const host = prompt?.[1] ?? "";
  const command = prompt?.[2] ?? other?.[1] ?? "";
  for (const [pattern, origin] of REMOTE) {
    const words = pattern.exec(command.slice(0, 500))?.[1]?.replace(OPTION, "") ?? "";
    const name = /^ *([a-z][\w./@-]*|[\d.]{7,15})(?: |$)/.exec(words)?.[1];
    if (name !== undefined && !isGeneralName(name) && !/^[\da-f]{12,}$/.test(name))
      return origin(name);
  }
  return host === "localhost" ? "" : host;
}
