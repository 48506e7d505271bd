import type { ReactNode } from "react";
import type { HostPage, HostRow, HostView } from "../../../../core/dashboard/index.js";
import type { Standing } from "../../../../core/update-server/index.js";
import { capitalised, formatCount } from "../../../../core/view/index.js";
import { addressOf, type Query, useAddress } from "../address.js";
import { pathOf } from "../client.js";
import { ChangeButton, Dialog, Opener } from "../parts/dialog.js";
import { Choice, Field, textIn } from "../parts/fields.js";
import { Badge, Empty, Facts, Heading, Loaded, Section, Table } from "../parts/layout.js";
import { Time } from "../parts/time.js";
import { usePolled, useSettled } from "../polling.js";
import { useSession } from "../session.js";
import type { Tone } from "../verdict.js";
import { hostsText, STANDINGS, totalOf } from "../words.js";

const PAGE_HOSTS = 50;

const TONES: Readonly<Record<Standing, Tone>> = {
  done: "good",
  updating: "active",
  failed: "bad",
  waiting: "plain",
  silent: "warn",
};

const badge = ({ standing }: HostRow) => <Badge tone={TONES[standing]}>{standing}</Badge>;
const heard = ({ heardAt }: HostRow) =>
  heardAt === null ? "never" : <Time at={heardAt} form="distance" />;
const why = ({ sentence, until }: HostRow) => (
  <>
    {capitalised(sentence)}.
    {until !== null && (
      <>
        {" "}
        At least until <Time at={until} form="both" />.
      </>
    )}
  </>
);

export function HostTable({
  hosts,
  hasGroups = false,
}: {
  hosts: readonly HostRow[];
  hasGroups?: boolean;
}): ReactNode {
  return (
    <Table
      rows={hosts}
      keyOf={({ appId, id }) => `${appId} ${id}`}
      columns={{
        Host: ({ appId, id, name }) => <a href={addressOf("host", { app: appId, id })}>{name}</a>,
        State: badge,
        Why: why,
        Version: ({ version }) => version || "unknown",
        Group: hasGroups && (({ group }) => group),
        "Last heard": heard,
      }}
    />
  );
}

/** Says how hosts come to be listed. */
export function NoHosts({
  track = "stable",
  isFlatcar = true,
}: {
  track?: string;
  isFlatcar?: boolean;
}): ReactNode {
  const { mode, apps } = useSession().overview;
  if (mode === "simulation" && apps.length === 0)
    return <Empty>This scenario has no update service.</Empty>;
  return (
    <Empty>
      <p>
        Hosts appear when they first check for an update.
        {mode === "simulation" && " A higher speed gets you there sooner."}
      </p>
      {mode === "service" && isFlatcar && (
        <>
          <p>
            On a Flatcar host, put this into <code>/etc/flatcar/update.conf</code>, with an address
            that the host can reach:
          </p>
          <pre>{`SERVER=${new URL("v1/update/", location.href)}\nGROUP=${track}`}</pre>
          <p>
            Then restart <code>update-engine</code>, and run{" "}
            <code>update_engine_client -check_for_update</code>.
          </p>
        </>
      )}
    </Empty>
  );
}

export function HostsScreen(): ReactNode {
  const { apps } = useSession().overview;
  const { query, amend } = useAddress();
  const { app = "", group = "", standing = "", search = "" } = query;
  const offset = Number(query.offset) || 0;
  const reply = usePolled<HostPage>(
    useSettled(
      pathOf("hosts", {
        appId: app,
        groupId: group,
        standing,
        search: search.trim(),
        offset,
        limit: PAGE_HOSTS,
      }),
    ),
  );
  const filter = (changed: Query) => amend({ ...changed, offset: "" });
  const groups = apps.flatMap(({ id, groups }) =>
    groups
      .filter((one) => totalOf(one.counts) > 0 || one.id === group)
      .map((one) => [JSON.stringify({ app: id, group: one.id }), one.name] as const),
  );
  const turn = (label: string, to: number, isPossible: boolean) => (
    <button
      type="button"
      aria-disabled={!isPossible}
      onClick={() => isPossible && amend({ offset: Math.max(0, to) || "" })}
    >
      {label}
    </button>
  );
  return (
    <>
      <Heading title="Hosts" />
      <search className="fields">
        <Field
          type="search"
          name="search"
          label="Search"
          placeholder="Name, id, address or version"
          maxLength={256}
          value={search}
          onChange={({ target }) => filter({ search: target.value })}
        />
        <Choice
          label="Group"
          value={JSON.stringify({ app, group })}
          onChange={({ target }) => filter(JSON.parse(target.value))}
          options={[[JSON.stringify({ app: "", group: "" }), "all"], ...groups]}
        />
        <Choice
          label="State"
          value={standing}
          onChange={({ target }) => filter({ standing: target.value })}
          options={[["", "all"], ...STANDINGS]}
        />
      </search>
      <Loaded reply={reply} what="list of hosts">
        {({ total, hosts }) => (
          <>
            <div className="row">
              <p role="status" className="faint grow">
                {hosts.length > 0 &&
                  hosts.length < total &&
                  `${formatCount(offset + 1)} to ${formatCount(offset + hosts.length)} of `}
                {hostsText(total)}
              </p>
              {total > hosts.length && turn("Previous", offset - PAGE_HOSTS, offset > 0)}
              {total > hosts.length &&
                turn("Next", offset + PAGE_HOSTS, offset + PAGE_HOSTS < total)}
            </div>
            <HostTable hosts={hosts} hasGroups={group === "" && groups.length > 1} />
            {hosts.length === 0 &&
              (Object.keys(query).length === 0 ? (
                <NoHosts />
              ) : (
                <Empty>
                  No host matches. <a href={addressOf("hosts")}>Show all hosts</a>.
                </Empty>
              ))}
          </>
        )}
      </Loaded>
    </>
  );
}

export function HostScreen(): ReactNode {
  const { apps } = useSession().overview;
  const { app, id } = useAddress().query;
  const reply = usePolled<HostView>(pathOf("host", { appId: app, id }));
  const group = apps
    .find((one) => one.id === app)
    ?.groups.find((one) => one.id === reply.value?.groupId);
  return (
    <Loaded reply={reply} what="host">
      {(host) => (
        <>
          <Heading
            title={
              <>
                <bdi>{host.name}</bdi> {badge(host)}
              </>
            }
            actions={<HostActions host={host} />}
          >
            <p className="answer">{why(host)}</p>
          </Heading>
          <Facts
            of={{
              Version: host.version || "unknown",
              Group: <a href={addressOf("group", { app, id: host.groupId })}>{host.group}</a>,
              Rollout: group?.rollout && (
                <a href={addressOf("rollout", { id: group.rollout })}>Rollout {group.rollout}</a>
              ),
              "Last heard": heard(host),
              Address: host.address,
              Id: <code>{host.id}</code>,
            }}
          />
          <Section title="History">
            {host.history.length === 0 && <Empty>Nothing has happened to this host yet.</Empty>}
            <ol className="events">
              {[...host.history.entries()].map(([place, { at, text }]) => (
                <li key={place}>
                  <Time at={at} form="exact" />
                  <span>{text}</span>
                </li>
              ))}
            </ol>
          </Section>
        </>
      )}
    </Loaded>
  );
}

function HostActions({ host: { appId, id, name, actions } }: { host: HostView }): ReactNode {
  const ids = { appId, host: id };
  return (
    <>
      {actions.includes("retry-host") && (
        <ChangeButton
          label="Retry"
          about={name}
          change={{ kind: "retry-host", ...ids }}
          done={`${name} may try again.`}
        >
          The host may get releases again that have failed on it.
        </ChangeButton>
      )}
      {actions.includes("rename-host") && (
        <Opener label="Rename" needs="rename-host">
          <Dialog
            title={`Rename ${name}`}
            submit={{
              label: "Save name",
              done: "Renamed the host.",
              changes: (form) => [{ kind: "rename-host", ...ids, alias: textIn(form, "alias") }],
            }}
          >
            <Field
              label="Name"
              name="alias"
              defaultValue={name}
              hint="It replaces the alias that the host sends."
            />
          </Dialog>
        </Opener>
      )}
      {actions.includes("forget-host") && (
        <ChangeButton
          label="Forget"
          about={name}
          look="danger"
          change={{ kind: "forget-host", ...ids }}
          done={`Forgot ${name}.`}
          next={addressOf("hosts")}
        >
          Its history is dropped, and its place among the updating hosts is freed. It registers
          again with its next check.
        </ChangeButton>
      )}
    </>
  );
}
