import type { ReactNode } from "react";
import type { AppView, VersionView } from "../../../../core/dashboard/index.js";
import type { RolloutAction } from "../../../../core/operate/update-server/index.js";
import { exactDuration, plural } from "../../../../core/view/index.js";
import { addressOf, useAddress } from "../address.js";
import { pathOf } from "../client.js";
import { PayloadFacts } from "../forms/approve.js";
import { ComparisonTable } from "../parts/comparison.js";
import { CountsBar } from "../parts/counts.js";
import { ChangeButton, Confirm } from "../parts/dialog.js";
import { FailureTables } from "../parts/failures.js";
import { Badge, Heading, Loaded, Missing, Section } from "../parts/layout.js";
import { Time } from "../parts/time.js";
import { usePolled } from "../polling.js";
import { useSession } from "../session.js";
import { TONES } from "../verdict.js";
import { abortText, hostsText, resumeText, totalOf } from "../words.js";
import { ReleaseTable } from "./releases.js";
import { RolloutCard, RolloutTable } from "./rollouts.js";

/** A version with all its processors, which is what halts and aborts apply to. */
export function ReleaseScreen(): ReactNode {
  const { apps } = useSession().overview;
  const { app: appId, version } = useAddress().query;
  const reply = usePolled<VersionView>(pathOf("release", { appId, version }));
  const app = apps.find(({ id }) => id === appId);
  if (app === undefined) return <Missing what="application" />;
  return (
    <Loaded reply={reply} what="release">
      {(release) => <Release app={app} release={release} />}
    </Loaded>
  );
}

function Release({ app, release }: { app: AppView; release: VersionView }): ReactNode {
  const { version, status, counts, running, rollouts } = release;
  const stop = app.stops.find((one) => one.version === version);
  const earlier = useSession().overview.rollouts.filter(
    (one) =>
      one.appId === app.id && one.version === version && !rollouts.some(({ id }) => id === one.id),
  );
  const payloads = app.releases.filter((one) => one.version === version);
  const stages = [...new Set(rollouts.map(({ stage }) => stage))];
  return (
    <>
      <Heading
        title={
          <>
            {app.name} {version} {status && <Badge tone={TONES[status]}>{status}</Badge>}
          </>
        }
        actions={<Steering release={release} />}
      >
        <p className="answer">{release.sentence}</p>
        <p className="faint">
          <a href={addressOf("hosts", { app: app.id, version })}>
            {hostsText(running)} {plural(running, "runs", "run")} this version
          </a>
          .
          {stop && (
            <>
              {" "}
              It was {stop.status} <Time at={stop.at} form="both" />.
            </>
          )}
        </p>
      </Heading>
      {totalOf(counts) > 0 && <CountsBar counts={counts} />}
      <ComparisonTable comparison={release.comparison} />
      <FailureTables
        failures={release.causes}
        of={{ app: app.id, failedOn: version }}
        isHalted={rollouts.some((one) => one.status === "halted")}
      />
      {stages.map((stage) => (
        <Section
          key={stage}
          title={stage !== null ? `Stage ${stage}` : stages.length > 1 ? "Last stage" : "Rollouts"}
        >
          {rollouts
            .filter((rollout) => rollout.stage === stage)
            .map((rollout) => (
              <RolloutCard
                key={rollout.id}
                rollout={rollout}
                hasSteering={stop === undefined}
                note={rollout.soak > 0 && `soaks for ${exactDuration(rollout.soak)}`}
              />
            ))}
        </Section>
      ))}
      <Section title="Payloads">
        <ReleaseTable app={app} releases={payloads} />
        {payloads.map((payload) => (
          <PayloadFacts key={payload.id} app={app} release={payload} />
        ))}
      </Section>
      {earlier.length > 0 && (
        <Section title="Earlier rollouts">
          <RolloutTable rollouts={earlier} />
        </Section>
      )}
    </>
  );
}

function Steering({ release }: { release: VersionView }): ReactNode {
  const { appId, version, status, sentence, rollouts, actions } = release;
  const groups = rollouts.map(({ group }) => group);
  const about = `the release ${version}`;
  const steer = (action: RolloutAction) =>
    ({ about, change: { kind: "steer-release", appId, version, action } }) as const;
  const resuming =
    rollouts.length === 0
      ? `${version} can then be published again.`
      : `${status === "halted" ? resumeText(version, groups) : `More hosts get ${version}.`} Every pause ends too, unless a group's policy has updates switched off.`;
  return (
    <>
      {actions.includes("pause") && (
        <ChangeButton
          label="Pause"
          {...steer("pause")}
          done={`Paused ${version} in every group.`}
        />
      )}
      {actions.includes("resume") && (
        <Confirm
          name="resume-release"
          state={status === "halted" && sentence}
          label="Resume"
          {...steer("resume")}
          done={`Resumed ${about}.`}
        >
          {resuming}
        </Confirm>
      )}
      {actions.includes("abort") && (
        <Confirm
          name="abort-release"
          label="Abort"
          look="danger"
          {...steer("abort")}
          done={`Aborted ${version} in every group.`}
        >
          {abortText(version, groups)}
        </Confirm>
      )}
    </>
  );
}
