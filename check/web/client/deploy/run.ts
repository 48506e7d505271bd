/** The drills of an upgrade, in one run. The old version is the control: only what has worked with it can fail. */
import { type LogRecord, type Micros, SECOND } from "../../../../core/kernel/index.js";
import { counted } from "../../../../core/view/index.js";
import { ApiPods, type ModelPods } from "../../../../sim/programs/pods/index.js";
import {
  type AuditResult,
  DEPLOY_DRILLS,
  type DeployRow,
  NO_TRIALS,
  type TrialFinding,
  type TrialsResult,
} from "../../../../sim/runs/index.js";
import { DEPLOY, START_KILLS_MAX, startTimeOf } from "../../../../sim/scenario/index.js";
import type { Client, Lives } from "../../../client/index.js";
import { awaitPods, needsHelp, PATIENCE, settle, unfit } from "../../../client/index.js";
import {
  killAt,
  momentOf,
  NoVerdict,
  resultOf,
  StartWrites,
  Story,
  Wire,
  withoutVerdict,
} from "../trials/index.js";
import { Applied } from "./applied.js";
import { Hosts } from "./hosts.js";
import { Migrations } from "./migrations.js";
import { type Change, lastingProblem, type Platform, type Target, within } from "./platform.js";
import { changedField } from "./recorded-reads.js";
import { causesOf, judgeTraffic, trafficDuring, trafficText } from "./traffic.js";
import { fillByRecording, visitsOf } from "./visitors.js";
import { type Problem, Witness } from "./witness.js";
import { Workloads } from "./workloads.js";

const { killed: KILLED, ...NAMES } = DEPLOY_DRILLS;
const NO_DIFFERENCE =
  "the versions do not differ, so nothing would be replaced. Give each version an image of its own, and with --image, name the images and not their service";
const NO_ROLLBACK = "If you never roll back, leave this drill out with --no-rollback";
/** A server may listen before it migrates. */
const QUIET: Micros = 10 * SECOND;

export class Deploy {
  readonly #platform: Platform;
  readonly #witness: Witness;
  readonly #wire: Wire;
  readonly #migrations = new Migrations();
  readonly #rows: DeployRow[] = [];
  readonly #findings: { failures: TrialFinding[]; warnings: TrialFinding[] } = {
    failures: [],
    warnings: [],
  };
  readonly #gaps: string[] = [];
  readonly #trial: string;
  readonly #targets: readonly Target[];
  #story: Story;
  /** Whether the first start of the new version has committed anything that the old one has not. */
  #migrates = false;

  constructor(
    private readonly client: Client,
    private readonly lives: Lives,
  ) {
    const { procfile, pods } = client.process.run.simulation.scenario;
    if (client.pods instanceof ApiPods && pods?.api && pods.next)
      this.#platform = new Applied(client, client.pods, pods.api, pods.next);
    else if (client.pods && pods?.next)
      this.#platform = new Workloads(client, client.pods as ModelPods, pods.workloads, pods.next);
    else if (procfile?.next) this.#platform = new Hosts(client, lives, procfile.next);
    else throw new Error("the drills of an upgrade need a next version");
    this.#targets = (procfile ?? pods)?.next?.rollback ? ["new", "again", "old"] : ["new", "again"];
    this.#gaps.push(...((pods ?? procfile)?.next?.gaps ?? []));
    this.#trial = client.workload.trial ?? DEPLOY.drills;
    this.#witness = new Witness(client, lives);
    this.#story = new Story(client, this.#trial);
    this.#wire = new Wire(client);
    this.#wire.onExecuted = (executed) => {
      const isOfRequest = /[kv]q\d{6}/.test(executed.statement.text);
      if (this.#migrations.note(executed, isOfRequest)) this.#story.executed(executed);
    };
  }

  fact(record: LogRecord): void {
    this.#platform.fact?.(record);
  }

  async run(): Promise<AuditResult> {
    const [refusal, ...others] =
      this.client.process.run.simulation.scenario.pods?.next?.refusals ?? [];
    try {
      if (refusal !== undefined)
        this.#fail(NAMES.new, { what: refusal }, "no pod was changed", others);
      else if (!this.#platform.differs) throw new NoVerdict(NO_DIFFERENCE);
      else {
        const unready = await this.#awaitOld();
        if (unready !== null) return unready;
        await this.#fillOld();
        await this.#drill();
      }
      return resultOf(this.#result);
    } catch (error) {
      if (!(error instanceof NoVerdict)) throw error;
      return withoutVerdict(error.message, this.#result);
    }
  }

  get #result(): TrialsResult {
    const trials = this.#rows.filter(({ outcome }) => outcome !== "not-run").length;
    const gaps = [...this.#gaps, ...this.#witness.gaps];
    const own = { deploy: this.#rows, trials, gaps, ...this.#findings };
    return { ...NO_TRIALS, ...own, ...(this.#migrates && { writesAtStart: true }) };
  }

  /** Null once the old version serves. */
  async #awaitOld(): Promise<AuditResult | null> {
    const { client, lives } = this;
    const unready = client.pods
      ? await awaitPods(client, client.pods)
      : await settle(client, lives);
    if (unready) return unready;
    const time = startTimeOf(client.process.run.simulation.scenario) + PATIENCE;
    await within(client, time, () => lives.problem === null || needsHelp(client, lives));
    const patience = lives.problem === null ? PATIENCE : 0;
    const refusal = await lastingProblem(client, patience, () => this.#witness.ask());
    if (refusal === null && lives.problem === null) return null;
    const problem =
      lives.problem ?? "the old version serves no request; check the ports and the requests";
    const exchanges = refusal ? [client.describe(refusal)] : [];
    return unfit(lives, `Even without faults, ${problem}.`, exchanges, refusal !== undefined);
  }

  async #fillOld(): Promise<void> {
    const { client } = this;
    const witness = this.#witness;
    if (witness.server === undefined)
      throw new NoVerdict("even before the upgrade, no server listens");
    const recorded = await fillByRecording(client, witness.server);
    this.#gaps.push(...recorded.gaps);
    // The command may have removed the first write, or ended its login.
    witness.forget();
    await witness.ask();
    this.#migrations.phase = "writes";
    await witness.writeSome();
    witness.visits = await visitsOf(client, recorded, async () => {
      await witness.ask();
      await client.sleep(SECOND);
    });
    if (recorded.reads.length > 0 && witness.visits.length === 0)
      this.#gaps.push(
        "no recorded read was repeated after a deploy, because even the old version serves none a second time",
      );
    const problem = await witness.audit();
    if (problem !== undefined) throw new NoVerdict(`even before the upgrade, ${problem.what}`);
    if (witness.warning !== undefined)
      this.#gaps.push(
        `a recorded read was not compared, because it changes even before the upgrade: ${client.hide(witness.warning)}`,
      );
  }

  async #drill(): Promise<void> {
    const witness = this.#witness;
    if (this.#trial === DEPLOY.kills) return this.#killMigration();
    if (this.#trial === DEPLOY.control) return void (await this.#change("old", "old starts again"));
    const fields = [
      await witness.fields(),
      await this.client.sleep(SECOND).then(() => witness.fields()),
    ];
    // Real queues are seldom empty.
    if (await this.#platform.stopWorkers()) await witness.writeSome();
    for (const target of this.#targets) {
      const look = async () =>
        target === "new"
          ? changedField([...fields, await witness.fields()], this.client.workload.ignore)
          : undefined;
      if (await this.#change(target, NAMES[target], look)) await witness.writeSome();
      // A failed rollback may be accepted, and the other drills then count as a pass.
      else return target === "old" ? this.#nameUntestedTables(false) : undefined;
    }
    this.#nameUntestedTables(this.#targets.includes("old"));
  }

  #nameUntestedTables(hasRolledBack: boolean): void {
    const tables = this.#migrations.untested(hasRolledBack);
    // Only these can the user reach, with --tests. So only these leave the check without a verdict.
    for (const [table] of this.#migrations.untested(false))
      this.#gaps.push(`the migration of the table ${table} met no row; fill it with --tests`);
    if (!this.#migrations.hasSeenSql && (this.#migrates || this.#wire.statementCount > 0))
      tables.push([
        "",
        "no SQL was seen, as with SQLite or TLS, so the changed tables are unknown",
      ]);
    for (const [table, reason] of tables) {
      const name = table === "" ? "other tables" : `table ${table}`;
      this.#rows.push({
        name,
        outcome: "not-run",
        text: `not tested, because ${reason}`,
        isUntested: true,
      });
    }
  }

  #begin(name: string): void {
    this.#witness.keepSession();
    this.#migrations.phase = "starts";
    this.#migrations.refused = undefined;
    this.#story.fault(name);
  }

  /** Returns whether the next drill can follow. @param look - gives a further warning */
  async #change(
    target: Target,
    name: string,
    look?: () => Promise<string | undefined>,
  ): Promise<boolean> {
    const { client } = this;
    const witness = this.#witness;
    this.#begin(name);
    if (target === "new" && !client.pods)
      this.#atMigration(() => {
        this.#migrates = true;
        return false;
      });
    const work = this.#platform.deploy(target);
    const traffic =
      client.pods &&
      (await trafficDuring(
        client,
        work,
        (turn) => witness.askInTurn(turn),
        (sent) => this.#platform.whyFailed?.(sent),
      ));
    const change = await work;
    this.#wire.onPoint = null;
    const problem = await this.#problemAfter(change);
    if (problem?.kind === "unknown" || (problem?.kind === "refused" && target === "new")) {
      const why =
        problem.kind === "refused"
          ? "the new version refuses the requests, so its API may have changed: "
          : "";
      this.#rows.push({ name, outcome: "unknown", text: "no verdict" });
      throw new NoVerdict(
        why + problem.what + (why && ". Choose requests that both versions take"),
      );
    }
    const ofTraffic = traffic && judgeTraffic(client, traffic, change.overlaps);
    const failure = problem ?? (ofTraffic === undefined ? undefined : { what: ofTraffic });
    const causes = traffic ? causesOf(client, traffic) : [];
    const cause = [change.what, ...causes].join("; ");
    if (failure !== undefined) {
      this.#fail(name, failure, cause, target === "old" ? [NO_ROLLBACK] : [], change.isOfStep);
      return false;
    }
    const changes = [await look?.(), witness.warning].filter(Boolean);
    const warnings = [this.#platform.warning, ...changes].filter(Boolean);
    if (warnings.length > 0) this.#warn(name, warnings.join("; "), cause, changes.length > 0);
    else
      this.#rows.push({
        name,
        outcome: "passed",
        text: [witness.summary, ...(traffic ? [trafficText(traffic)] : []), ...causes].join("; "),
      });
    return true;
  }

  async #problemAfter({ obstacle, isInDoubt }: Change): Promise<Problem | undefined> {
    if (obstacle === undefined) return this.#witness.audit();
    return { what: obstacle, kind: isInDoubt ? "unknown" : "down" };
  }

  #findingOf(
    row: string,
    what: string,
    cause: string,
    evidence: readonly string[] = [],
  ): TrialFinding {
    const hide = this.client.hide;
    return {
      trial: this.#trial,
      row,
      what: hide(what),
      cause,
      rows: this.#story.rows,
      evidence: evidence.map(hide),
    };
  }

  #fail(
    name: string,
    { what, evidence, kind }: Problem,
    cause: string,
    advice: readonly string[],
    isOfStep = false,
  ): void {
    const { refused } = this.#migrations;
    const error = refused && `${refused.error}${refused.after ? `, after ${refused.after}` : ""}`;
    const complaint = refused ? `${refused.statement} ⇒ ${error}` : this.lives.aftermath.complaint;
    const hints = this.#platform.hints.filter(() => kind === "lost" || this.client.pods);
    // The last words of a server that is down say more than the complaints of the others.
    const isTold =
      (kind === "down" && !refused) || what.includes(complaint?.replace(/^\S+ printed /, "") ?? "");
    const lines = [evidence ?? [], isTold ? [] : (complaint ?? []), hints, advice].flat();
    const finding = this.#findingOf(name, what, cause, lines);
    this.#findings.failures.push({ ...finding, ...(isOfStep && { isOfStep }) });
    this.#rows.push({
      name,
      outcome: "failed",
      text: refused?.after ? this.client.hide(error ?? "") : finding.what,
    });
  }

  #warn(name: string, text: string, cause: string, mayBeMeant: boolean): void {
    const finding = this.#findingOf(name, text, cause);
    this.#findings.warnings.push({ ...finding, ...(mayBeMeant && { mayBeMeant }) });
    this.#rows.push({ name, outcome: "passed", text: finding.what, isWarning: true });
  }

  /** Calls back after each new write that a start commits, unless the old version makes such writes too. True kills its caller. */
  #atMigration(act: NonNullable<Wire["onPoint"]>): void {
    const writes = new StartWrites();
    const migrating = new WeakSet<object>();
    const beganAt = this.client.now;
    this.#wire.onPoint = (point) => {
      const { caller, statement, kind } = point;
      if (caller.uptime > point.at - beganAt) return false;
      if (
        statement.mayWrite &&
        (kind === "file call" || !this.#migrations.isUsual(statement.shape))
      )
        migrating.add(caller);
      return writes.isNew(point) && migrating.has(caller) && act(point);
    };
  }

  async #killMigration(): Promise<void> {
    const { client } = this;
    const kills = { count: 0, left: 0, at: client.now, cause: "" };
    this.#begin(NAMES.new);
    this.#atMigration((point) => {
      if (kills.count >= START_KILLS_MAX) {
        kills.left++;
        return false;
      }
      const cause = `${point.caller.host} was killed ${momentOf(point)}`;
      Object.assign(kills, { count: kills.count + 1, at: point.at, cause });
      this.#story.fault(`${point.caller.host} was killed`);
      return killAt(point);
    });
    const change = await this.#platform.deploy("new");
    if (change.obstacle === undefined)
      await within(client, 2 * QUIET, () => client.now >= kills.at + QUIET);
    this.#wire.onPoint = null;
    const problem = await this.#problemAfter(change);
    const noVerdict = (why: string): never => {
      this.#rows.push({ name: KILLED, outcome: "unknown", text: "no verdict" });
      throw new NoVerdict(why);
    };
    if (kills.count === 0)
      noVerdict(
        problem
          ? `even without a kill, ${problem.what}`
          : "the start of the new version wrote nothing to interrupt",
      );
    if (problem?.kind === "unknown") noVerdict(problem.what);
    if (kills.left > 0)
      this.#gaps.push(`${counted(kills.left, "further write")} of the migration got no kill`);
    const { warning } = this.#witness;
    if (problem !== undefined) this.#fail(KILLED, problem, kills.cause, []);
    else if (warning !== undefined)
      this.#warn(KILLED, `after ${kills.cause}, ${warning}`, client.hide(warning), true);
    else
      this.#rows.push({
        name: KILLED,
        outcome: "passed",
        text: `it goes on after ${counted(kills.count, "kill")}`,
      });
  }
}
