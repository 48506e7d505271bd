const PHASES = new Map<string, (node: string, detail: string) => string>([
  ["cordoning", (node, doubt) => `the node ${node} went next${doubt && `, although ${doubt}`}`],
  ["draining", (node, why) => `the drain of ${node} ${why ? `waited: ${why}` : "was under way"}`],
  ["drained", (node) => `the node ${node} was drained`],
  ["granted", (node) => `the node ${node} was allowed to reboot`],
  [
    "returning",
    (node, why) =>
      why
        ? `the service waited for the node ${node}, because ${why}`
        : `the service began to wait until the node ${node} is ready`,
  ],
  ["cancelled", (node, why) => `the drain of ${node} was cancelled, because ${why}`],
  ["freed", (node) => `the slot of the node ${node} was freed by hand`],
  ["over", (node, how) => `the node ${node} was ${how ? `released; ${how}` : "back in service"}`],
]);

/** What a `server.drain` says, as a clause. Its phase may be that of a later release. */
export function drainText({
  node,
  phase,
  detail,
}: Readonly<Record<"node" | "phase" | "detail", string>>): string {
  return PHASES.get(phase)?.(node, detail) ?? `the node ${node} was ${phase}`;
}
