import { expect, test } from "vitest";
import type { Step } from "../../core/clients/transactions/index.js";
import { createGenerator, SECOND } from "../../core/kernel/index.js";
import type { Ending } from "./transact/index.js";
import { Transactions } from "./transactions.js";

/** What a store does with the audit's transactions. It has served all earlier ones. */
type Audit = (steps: readonly Step[], served: Ending) => Ending;

const isRead = (steps: readonly Step[]): boolean => steps.every(({ op }) => op === "read");

async function audited(audit: Audit, seconds = 10): Promise<boolean> {
  const servers = [{ host: "db", port: 1 }];
  const recorded: { isAudited: boolean }[] = [];
  const client = {
    now: 0,
    firstWrite: 0,
    servers,
    members: servers,
    process: { run: { generator: (name: string) => createGenerator(1, name) } },
    async sleep(span: number) {
      client.now += span;
    },
    say() {},
    quote: () => "",
    record: (_: string, data: { isAudited: boolean }) => recorded.push(data),
  };
  const lists = new Map<unknown, number[]>();
  let answer: Audit = (_, served) => served;
  const transact = async (_: unknown, steps: readonly Step[]): Promise<Ending> => {
    const read = steps.map((step) => {
      const list = lists.get(step.key) ?? [];
      if (step.op === "append") lists.set(step.key, [...list, step.value]);
      return step.op === "read" ? list : null;
    });
    return answer(steps, { outcome: "committed", lists: read });
  };
  const transactions = new Transactions(client as never, { transact } as never);
  await transactions.sendUntil(() => 5 * SECOND);
  answer = audit;
  await transactions.audit(client.now + seconds * SECOND);
  transactions.record();
  expect(recorded).toMatchObject([{ isAudited: transactions.isAudited }]);
  return transactions.isAudited;
}

test("the audit is done when each list has shown its marker", async () => {
  expect(await audited((_, served) => served)).toBe(true);
});

test("the audit outlasts a read that is stale for a moment", async () => {
  let stale = 2;
  const audit: Audit = (steps, served) =>
    isRead(steps) && stale-- > 0 ? { outcome: "committed", lists: steps.map(() => []) } : served;
  expect(await audited(audit)).toBe(true);
});

test.each<[string, Audit]>([
  ["its markers are aborted", (steps, served) => (isRead(steps) ? served : { outcome: "aborted" })],
  [
    "its reads get no reply",
    (steps, served) => (isRead(steps) ? { outcome: "unknown", error: "closed" } : served),
  ],
  [
    "one list never shows its marker",
    (steps, served) =>
      isRead(steps) && served.outcome === "committed"
        ? { ...served, lists: served.lists.with(-1, []) }
        : served,
  ],
])("the audit is not done if %s", async (_, audit) => {
  expect(await audited(audit)).toBe(false);
});

test("the audit is not done if its time is over before it has read each list", async () => {
  expect(await audited((_, served) => served, 0)).toBe(false);
});
