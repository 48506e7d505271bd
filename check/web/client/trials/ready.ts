/** Sees that the steps and the views work at all. */
import { type Micros, SECOND } from "../../../../core/kernel/index.js";
import type { Lives } from "../../../client/index.js";
import { isDenial, leadsToPage, needsHelp } from "../../../client/index.js";
import type { Driver } from "./driver.js";

/** Why the service does not work, with the request that shows it. */
export interface Obstacle {
  readonly problem: string;
  readonly exchanges: readonly string[];
  readonly hasReplied: boolean;
}

/** A step may need what a worker makes of the one before it. */
const BETWEEN_STEPS: Micros = 2 * SECOND;

async function tryOnce(driver: Driver, lives: Lives, pause: Micros): Promise<Obstacle | null> {
  const { client, requests } = driver;
  if (lives.problem !== null || client.servers.length === 0) {
    const problem =
      lives.problem ??
      `no server listens on port ${client.workload.ports.join(" or ")}; check the ports`;
    return { problem, exchanges: [], hasReplied: false };
  }
  const setups = (): string[] =>
    [...client.requests.setups.values()].flat().map((each) => client.describe(each));
  const execution = driver.newExecution();
  for (const [step, request] of requests.steps.entries()) {
    const sent = await driver.send(execution, step);
    driver.logInAgainAfter(sent);
    if (!sent?.isConfirmed) {
      const advice =
        sent && (isDenial(sent) || leadsToPage(sent)) ? "log in with --setup" : "check its request";
      return {
        problem: `the step ${driver.nameOf(step)} was not confirmed; ${advice}`,
        exchanges: [...setups(), ...(sent ? [driver.describe({ request, reply: sent })] : [])],
        hasReplied: sent !== null && sent.outcome !== "closed" && sent.outcome !== "silent",
      };
    }
    await client.sleep(pause);
  }
  const { after } = await driver.look(execution);
  const broken = after.find((look, view) => look?.error && !requests.uncompared.includes(view));
  if (!broken) return null;
  return {
    problem: "a view was not served; check its request",
    exchanges: [...setups(), driver.describe(broken)],
    hasReplied: true,
  };
}

/** Null as soon as all steps were confirmed, and all views served. */
export async function obstacleWithin(
  driver: Driver,
  lives: Lives,
  time: Micros,
): Promise<Obstacle | null> {
  const { client } = driver;
  const end = client.now + time;
  for (let pause = SECOND; ; pause *= 2) {
    const obstacle = await tryOnce(driver, lives, Math.max(pause, BETWEEN_STEPS));
    if (obstacle === null || client.now >= end || needsHelp(client, lives)) return obstacle;
    // A start that fails again and again costs CPU, so that is noticed at once.
    const next = Math.min(end, client.now + pause);
    while (client.now < next && !needsHelp(client, lives)) await client.sleep(SECOND / 2);
  }
}
