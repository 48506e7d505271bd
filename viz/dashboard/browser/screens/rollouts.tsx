import type { ReactNode } from "react";
import type { RolloutSummary, RolloutView } from "../../../../core/dashboard/index.js";
import type { RolloutAction } from "../../../../core/operate/update-server/index.js";
import { capitalised } from "../../../../core/view/index.js";
import { addressOf, useAddress } from "../address.js";
import { Chart } from "../charts/chart.js";
import { banded, lengthOf, stacked } from "../charts/series.js";
import { pathOf } from "../client.js";
import { EditPolicy } from "../forms/policy.js";
import { ComparisonTable } from "../parts/comparison.js";
import { CountsBar } from "../parts/counts.js";
import { ChangeButton, Confirm } from "../parts/dialog.js";
import { FailureTables } from "../parts/failures.js";
import { HostTable } from "../parts/hosts.js";
import { Badge, Heading, Loaded, Section, Table } from "../parts/layout.js";
import { PolicyFacts } from "../parts/policy.js";
import { Time } from "../parts/time.js";
import { usePolled } from "../polling.js";
import { useSession } from "../session.js";
import { openRollouts, stateOf } from "../verdict.js";
import { abortText, resumeText, shareText, totalOf } from "../words.js";
import { ActivityList } from "./activity.js";

/** Beside the causes, a few hosts are enough as examples. */
const FIRST_FAILURES = 5;

const nameOf = ({ version, group }: RolloutSummary) => `${version} to ${group}`;
const isOpen = (rollout: RolloutSummary) => openRollouts([rollout]).length > 0;
const link = (rollout: RolloutSummary) => (
  <a href={addressOf("rollout", { id: rollout.id })}>{nameOf(rollout)}</a>
);

function badge(rollout: RolloutSummary): ReactNode {
  const [state, tone] = stateOf(rollout);
  return <Badge tone={tone}>{state}</Badge>;
}

/** The list of hosts shows the present, so the counts of a rollout that has ended are no links. */
const counts = (rollout: RolloutSummary) => (
  <CountsBar
    counts={rollout.counts}
    filter={isOpen(rollout) ? { app: rollout.appId, group: rollout.groupId } : undefined}
  />
);

/** Only pausing doesn't ask first, because it is urgent and harmless. */
function Steering({ rollout }: { rollout: RolloutSummary }): ReactNode {
  const { id, appId, status, version, sentence, actions } = rollout;
  const { mode, rollouts } = useSession().overview;
  const groups = rollouts
    .filter(
      (other) => other.appId === appId && other.version === version && other.actions.length > 0,
    )
    .map(({ group }) => group);
  const about = `the rollout of ${nameOf(rollout)}`;
  const steer = (action: RolloutAction) =>
    ({ about, change: { kind: "steer-rollout", rollout: id, action } }) as const;
  return (
    <>
      {actions.includes("pause") && (
        <ChangeButton label="Pause" {...steer("pause")} done={`Paused ${about}.`} />
      )}
      {actions.includes("resume") && (
        <Confirm
          name="resume-rollout"
          state={status === "halted" && sentence}
          label="Resume"
          {...steer("resume")}
          done={`Resumed ${status === "halted" ? `${version} in every group` : about}.`}
        >
          {status === "halted"
            ? resumeText(version, groups)
            : `More hosts get ${version}. Other groups stay as they are.`}
        </Confirm>
      )}
      {actions.includes("abort") && (
        <Confirm
          name="abort-rollout"
          label="Abort"
          look="danger"
          {...steer("abort")}
          done={`Aborted ${mode === "driver" ? about : `${version} in every group`}.`}
        >
          {mode === "driver"
            ? `No further host gets ${version}. Hosts that are done keep it, and those that have not rebooted are disarmed. The command ends.`
            : abortText(version, groups)}
        </Confirm>
      )}
    </>
  );
}

interface CardProps {
  readonly rollout: RolloutSummary;
  readonly note?: ReactNode;
  readonly hasSteering?: boolean;
}

export function RolloutCard({ rollout, note, hasSteering = true }: CardProps): ReactNode {
  return (
    <article className={`card marked ${stateOf(rollout)[1]}`}>
      <div className="row">
        <h3 className="grow">
          {link(rollout)} {badge(rollout)}
        </h3>
        {note && <span className="faint">{note}</span>}
        <div className="actions">{hasSteering && <Steering rollout={rollout} />}</div>
      </div>
      <p>{rollout.sentence}</p>
      {counts(rollout)}
    </article>
  );
}

export function RolloutTable({ rollouts }: { rollouts: readonly RolloutSummary[] }): ReactNode {
  return (
    <Table
      rows={rollouts}
      keyOf={({ id }) => id}
      empty={
        <>
          No rollouts yet. One starts when a <a href={addressOf("releases")}>release</a> is
          published to a group's channel.
        </>
      }
      columns={{
        Rollout: link,
        State: badge,
        Hosts: counts,
        Started: ({ startedAt }) => <Time at={startedAt} />,
        By: ({ author }) => author,
      }}
    />
  );
}

export function RolloutsScreen(): ReactNode {
  const { rollouts } = useSession().overview;
  return (
    <>
      <Heading title="Rollouts" />
      <RolloutTable rollouts={[...new Set([...openRollouts(rollouts), ...rollouts])]} />
    </>
  );
}

export function RolloutScreen({ id }: { id?: number }): ReactNode {
  const { query } = useAddress();
  const reply = usePolled<RolloutView>(pathOf("rollout", { id: id ?? query.id }));
  return (
    <Loaded reply={reply} what="rollout">
      {(rollout) => <Rollout rollout={rollout} />}
    </Loaded>
  );
}

function Rollout({ rollout }: { rollout: RolloutView }): ReactNode {
  const { apps, mode } = useSession().overview;
  const { appId, groupId, version, waves, failures, causes, policy } = rollout;
  const app = apps.find(({ id }) => id === appId);
  const group = app?.groups.find(({ id }) => id === groupId);
  const hasRelease = app?.releases.some((release) => release.version === version);
  return (
    <>
      <Heading
        title={
          <>
            {nameOf(rollout)} {badge(rollout)}
          </>
        }
        actions={<Steering rollout={rollout} />}
      >
        <p className="answer">{rollout.sentence}</p>
        <p className="faint">
          Started by {rollout.author}, <Time at={rollout.startedAt} />, in{" "}
          <a href={addressOf("group", { app: appId, id: groupId })}>{rollout.group}</a>.
          {rollout.status !== "running" && (
            <>
              {" "}
              {capitalised(rollout.status)} <Time at={rollout.statusAt} form="distance" />.
            </>
          )}{" "}
          {hasRelease && (
            <a href={addressOf("release", { app: appId, version })}>See {version} in all groups</a>
          )}
        </p>
      </Heading>
      {counts(rollout)}
      <ComparisonTable comparison={rollout.comparison} />
      {causes && (
        <FailureTables
          failures={causes}
          of={{ app: appId, group: groupId, failedOn: version }}
          isHalted={rollout.status === "halted"}
        />
      )}
      {failures.length > 0 && (
        <Section title="First problems">
          <HostTable hosts={causes?.hosts ? failures.slice(0, FIRST_FAILURES) : failures} />
        </Section>
      )}
      <Section title="Progress">
        <Progress rollout={rollout} />
      </Section>
      {waves.length > 0 && (
        <Section title="Waves">
          <Table
            rows={waves}
            keyOf={(_, index) => index}
            columns={{
              Wave: (_, index) => `Wave ${index + 1}`,
              "Up to": ({ share }) => shareText(Math.ceil(share / 100) * 100),
              Start: ({ opensAt }) =>
                opensAt === null ? "not scheduled" : <Time at={opensAt} form="both" />,
              Hosts: (wave) => <CountsBar counts={wave.counts} />,
            }}
          />
        </Section>
      )}
      {policy && group && mode !== "driver" && (
        <Section title="Policy" actions={<EditPolicy appId={appId} group={group} />}>
          <PolicyFacts policy={policy} />
        </Section>
      )}
      <Section title="Activity">
        <ActivityList entries={rollout.activity} />
      </Section>
    </>
  );
}

function Progress({ rollout }: { rollout: RolloutView }): ReactNode {
  const { now, mode } = useSession().overview;
  const { band, startedAt, doneBefore, waves } = rollout;
  const end = isOpen(rollout) ? Math.max(now, startedAt) : rollout.statusAt;
  const samples = [
    ...rollout.progress.filter(({ at }) => at < end),
    { ...rollout.counts, at: end },
  ];
  const layers = stacked(
    samples,
    (["done", "updating", "failed"] as const).map((name) => ({
      name,
      colour: `var(--${name})`,
      hosts: (sample) => sample[name],
    })),
  );
  const forecast = band?.hosts
    ? [
        {
          name: mode === "driver" ? "done in the rehearsals" : "done by the forecast (5–95 %)",
          colour: "var(--ink)",
          ...banded(band, startedAt, doneBefore),
        },
      ]
    : [];
  const { low = null, high = null } = band?.running.at(-1) ?? {};
  const opening = waves.flatMap(({ opensAt: at }, i) =>
    at === null ? [] : { at, text: `wave ${i + 1}` },
  );
  return (
    <>
      <p className="faint">
        {forecast.length === 0 ? (
          "There is no forecast for this rollout."
        ) : low === null || high === null ? (
          "By the forecast, some hosts may never get the release."
        ) : (
          <>
            At the start, all hosts were expected to be done between <Time at={startedAt + low} />{" "}
            and <Time at={startedAt + high} />.
          </>
        )}
      </p>
      <Chart
        label="Progress of the rollout"
        from={startedAt}
        to={startedAt + 1.03 * Math.max(end - startedAt, lengthOf(band))}
        focus={end}
        height={260}
        hostsMax={Math.max(...samples.map(totalOf), doneBefore + (band?.hosts ?? 0))}
        series={[...layers, ...forecast]}
        rules={[{ at: end, text: isOpen(rollout) ? "now" : rollout.status }, ...opening]}
      />
    </>
  );
}
