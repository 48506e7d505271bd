import type { ReactNode } from "react";
import type { Button, SimulatedCluster, SimulatedHost } from "../../../../core/dashboard/index.js";
import { quoteWord } from "../../../../core/models/shell/index.js";
import { capitalised } from "../../../../core/view/index.js";
import { addressOf } from "../address.js";
import { useAction } from "../parts/dialog.js";
import { Badge, Heading, Missing, Notice, Table } from "../parts/layout.js";
import { useSession, write } from "../session.js";
import type { Tone } from "../verdict.js";

/** A command of `orrery ctl`. Viewers get none. */
function Control({
  label,
  words,
  about,
  isPressed,
}: Button & { about?: string; isPressed?: boolean }): ReactNode {
  const { identity, overview } = useSession();
  const [, run] = useAction();
  if (identity.role !== "admin") return null;
  const send = async () => (await write<{ text: string }>("control", { words })).text;
  return (
    <button
      type="button"
      title={`${overview.ctl} ${words.map(quoteWord).join(" ")}`}
      aria-label={about && `${label}: ${about}`}
      aria-pressed={isPressed}
      onClick={() => run(send)}
    >
      {capitalised(label)}
    </button>
  );
}

const SPEEDS = [0, 1, 20, 100, 1_000];

export function Speed(): ReactNode {
  const {
    overview: { cluster },
    identity,
  } = useSession();
  if (cluster === undefined) return null;
  const speeds = [...new Set([...SPEEDS, cluster.speed])].sort((left, right) => left - right);
  return (
    <fieldset className="actions speed" aria-label="Speed">
      <span className="faint">Speed {identity.role !== "admin" && `${cluster.speed}×`}</span>
      {speeds.map((speed) => (
        <Control
          key={speed}
          label={speed === 0 ? "Stop" : `${speed}×`}
          words={["speed", String(speed)]}
          isPressed={speed === cluster.speed}
        />
      ))}
    </fieldset>
  );
}

const UNIT_TONES: Readonly<Record<string, Tone>> = {
  active: "good",
  failed: "bad",
  inactive: "plain",
};

function Units({ units }: Pick<SimulatedHost, "units">): ReactNode {
  if (units.length === 0) return "none";
  const count = (state: string) => units.filter((unit) => unit.state === state).length;
  return (
    <details>
      <summary>
        {count("active")} of {units.length} active{" "}
        {count("failed") > 0 && <Badge tone="bad">{count("failed")} failed</Badge>}
      </summary>
      {units.map(({ name, state }) => (
        <div key={name} className={`dot ${UNIT_TONES[state] ?? "warn"}`}>
          {name} {state}
        </div>
      ))}
    </details>
  );
}

/** The true state of a simulated cluster, which the update service may not know. */
export function Cluster({
  cluster,
  hostsMax,
}: {
  cluster: SimulatedCluster;
  hostsMax?: number;
}): ReactNode {
  const { identity } = useSession();
  const { etcd, faults, buttons, violations, hosts } = cluster;
  return (
    <>
      {[...new Set(violations)].map((text) => (
        <Notice key={text} tone="bad">
          {text}
        </Notice>
      ))}
      <div className="row">
        {etcd && (
          <p
            className={`dot grow ${etcd.leader === null || etcd.up * 2 <= etcd.voters ? "bad" : etcd.up < etcd.voters ? "warn" : "good"}`}
          >
            etcd: {etcd.up} of {etcd.voters} voters are up, and{" "}
            {etcd.leader === null ? "there is no leader" : `${etcd.leader} is the leader`}.
          </p>
        )}
        <div className="actions">
          {buttons.map((button) => (
            <Control key={button.label} {...button} />
          ))}
        </div>
      </div>
      <Table
        rows={hosts.slice(0, hostsMax)}
        keyOf={({ name }) => name}
        columns={{
          Host: ({ name }) => <a href={addressOf("hosts", { search: name })}>{name}</a>,
          Power: ({ power }) => <Badge tone={power === "up" ? "good" : "warn"}>{power}</Badge>,
          Version: ({ version }) => version,
          etcd:
            etcd !== null &&
            ((host) => (host.etcd ? `${host.etcd.role}, term ${host.etcd.term}` : "none")),
          Units: ({ units }) => <Units units={units} />,
          Faults:
            identity.role === "admin" &&
            ((host) =>
              host.buttons.map((button) => (
                <Control key={button.label} {...button} about={host.name} />
              ))),
        }}
      />
      {faults.map(({ text, end }) => (
        <div key={`${text} ${end.words}`} className="notice warn row">
          <span className="grow">{text}</span>
          <Control {...end} about={text} />
        </div>
      ))}
    </>
  );
}

export function ClusterScreen(): ReactNode {
  const { cluster } = useSession().overview;
  if (cluster === undefined) return <Missing what="page" />;
  return (
    <>
      <Heading title="Simulated cluster">
        <p className="faint">
          The true state of the hosts. The other screens show what the update service knows of them.
        </p>
      </Heading>
      <Cluster cluster={cluster} />
    </>
  );
}
