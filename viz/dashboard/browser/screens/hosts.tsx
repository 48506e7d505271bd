import { type ReactNode, useEffect, useState } from "react";
import {
  causeText,
  csvLines,
  HOST_SORTS,
  type HostPage,
  type HostRow,
  type HostSort,
  idsOf,
} from "../../../../core/dashboard/index.js";
import { formatCount } from "../../../../core/view/index.js";
import { addressOf, hostFilterOf, type Query, queryText, useAddress } from "../address.js";
import { pathOf, requestCsv } from "../client.js";
import { ForgetHosts, RetryHosts } from "../forms/many-hosts.js";
import { useAction } from "../parts/dialog.js";
import { Choice, Field } from "../parts/fields.js";
import { HostTable, keyOfHost, NoHosts } from "../parts/hosts.js";
import { type ColumnSort, Empty, Heading, Loaded } from "../parts/layout.js";
import { isoText } from "../parts/time.js";
import { usePolled, useSettled } from "../polling.js";
import { useSession } from "../session.js";
import { hostsText, STANDINGS, totalOf } from "../words.js";

const PAGE_HOSTS = 50;

/** Most are the headings of columns. */
const SORTS: Readonly<Record<HostSort, string>> = {
  name: "Host",
  standing: "State",
  version: "Version",
  group: "Group",
  platform: "Platform",
  firstVersion: "First version",
  address: "Address",
  heardAt: "Last heard",
};

/** Conditions that links bring along. They have no field, and can only be removed. */
const LINKED: Readonly<Record<string, (value: string) => string>> = {
  version: (version) => `runs ${version}`,
  failedOn: (version) => `${version} has gone wrong`,
  cause: (cause) => (cause === "reported" ? "not silent" : causeText(cause)),
};

/** An address may be edited, or be older than a change of the fleet. No service has more hosts than this. */
const OFFSET_MAX = 1e9;

const offsetIn = ({ offset }: Query): number =>
  Math.min(Math.max(Math.floor(Number(offset)) || 0, 0), OFFSET_MAX);

export function HostsScreen(): ReactNode {
  const { query, amend } = useAddress();
  const { offset: _, sort, order, ...conditions } = query;
  const offset = offsetIn(query);
  const filter = hostFilterOf(conditions);
  const path = pathOf("hosts", { ...filter, sort, order, offset, limit: PAGE_HOSTS });
  const settled = useSettled(path);
  const reply = usePolled<HostPage>(settled);
  const isAnswered = settled === path && reply.isCurrent && reply.error === null;
  const total = isAnswered ? (reply.value?.total ?? 0) : 0;
  useEffect(() => {
    if (total > 0 && offset >= total)
      amend({ offset: total - 1 - ((total - 1) % PAGE_HOSTS) || "" });
  });
  return (
    <>
      <Heading title="Hosts" />
      <Filters platforms={reply.value?.platforms ?? []} />
      <Loaded reply={reply} what="list of hosts">
        {/* A selection ends with its filter, so that it never has hosts that the list hides. */}
        {(page) => <Matches key={queryText(filter)} page={page} filter={filter} />}
      </Loaded>
    </>
  );
}

function Filters({ platforms }: { platforms: readonly string[] }): ReactNode {
  const { apps, mode } = useSession().overview;
  const { query, amend } = useAddress();
  const { app = "", group = "", search = "" } = query;
  const filter = (changed: Query) => amend({ ...changed, offset: "" });
  const used = apps
    .map((one) => ({
      ...one,
      groups: one.groups.filter(({ id, counts }) => totalOf(counts) > 0 || id === group),
    }))
    .filter(({ groups }) => groups.length > 0);
  const groups = used.flatMap(({ id, name, groups }) =>
    groups.map(
      (one) =>
        [
          JSON.stringify({ app: id, group: one.id }),
          used.length > 1 ? `${name}: ${one.label}` : one.label,
        ] as const,
    ),
  );
  const wholeApp = apps
    .filter(({ id }) => id === app && group === "")
    .map(({ name }) => [JSON.stringify({ app, group }), `all of ${name}`] as const);
  const choice = (label: string, name: string, options: readonly (readonly [string, string])[]) => {
    const value = query[name] ?? "";
    // The address may have a value that the list lacks.
    const all = new Map([["", "all"], ...options]);
    return (
      <Choice
        label={label}
        value={value}
        onChange={({ target }) => filter({ [name]: target.value })}
        options={[...all, ...(all.has(value) ? [] : [value])]}
      />
    );
  };
  return (
    <search>
      <div className="fields">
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
          options={[[JSON.stringify({ app: "", group: "" }), "all"], ...wholeApp, ...groups]}
        />
        {choice(
          "State",
          "standing",
          STANDINGS.map((one) => [one, one]),
        )}
        {mode === "service" &&
          choice(
            "Platform",
            "platform",
            platforms.map((one) => [one, one]),
          )}
        {mode !== "driver" &&
          choice("Silent for", "silentHours", [
            ["2", "2 hours or more"],
            ["24", "a day or more"],
            ["168", "a week or more"],
          ])}
        {mode !== "driver" &&
          choice("Trouble", "mark", [
            ["barred", "barred from a release"],
            ["refused", "reboot refused"],
            ["shared", "shared id"],
          ])}
      </div>
      <div className="actions">
        {Object.entries(LINKED).map(
          ([name, text]) =>
            query[name] && (
              <button
                key={name}
                type="button"
                className="chip"
                aria-label={`Remove the filter: ${text(query[name])}`}
                onClick={() => filter({ [name]: "" })}
              >
                {text(query[name])} ×
              </button>
            ),
        )}
      </div>
    </search>
  );
}

function Matches({ page: { total, hosts }, filter }: { page: HostPage; filter: Query }): ReactNode {
  const { apps } = useSession().overview;
  const { query, amend } = useAddress();
  const { sort = "name", order = "ascending" } = query;
  const offset = offsetIn(query);
  /** The chosen rows of any pages, or all hosts that match. */
  const [chosen, setChosen] = useState<readonly HostRow[] | "all">([]);
  const count = chosen === "all" ? total : chosen.length;
  const rows = chosen === "all" ? hosts : chosen;
  const has = (host: HostRow) => rows.some((other) => keyOfHost(other) === keyOfHost(host));
  const toggle = (host: HostRow) =>
    setChosen(
      has(host) ? rows.filter((other) => keyOfHost(other) !== keyOfHost(host)) : [...rows, host],
    );
  const sortBy = (key: string, isDescending: boolean) =>
    amend({ sort: key === "name" ? "" : key, order: isDescending ? "descending" : "", offset: "" });
  const sortOf = (column: string): ColumnSort | undefined => {
    const key = HOST_SORTS.find((one) => SORTS[one] === column);
    const own = key !== sort ? undefined : order === "descending" ? order : "ascending";
    return key && { order: own, onClick: () => sortBy(key, own === "ascending") };
  };
  const turn = (label: string, to: number, isPossible: boolean) => (
    <button
      type="button"
      aria-disabled={!isPossible}
      onClick={() => isPossible && amend({ offset: Math.max(0, to) || "" })}
    >
      {label}
    </button>
  );
  if (total === 0) {
    return Object.keys(query).length === 0 ? (
      <NoHosts />
    ) : (
      <Empty>
        <span role="status">No host matches.</span> <a href={addressOf("hosts")}>Show all hosts</a>.
      </Empty>
    );
  }
  const selected = {
    about: "the selected hosts",
    hosts: chosen === "all" ? { filter } : { ids: idsOf(chosen) },
    onDone: () => setChosen([]),
  };
  const groupCount = apps
    .flatMap(({ groups }) => groups)
    .filter(({ counts }) => totalOf(counts) > 0).length;
  return (
    <>
      <div className="row tools">
        <p role="status" className="faint grow">
          {hosts.length > 0 &&
            hosts.length < total &&
            `${formatCount(offset + 1)} to ${formatCount(offset + hosts.length)} of `}
          {hostsText(total)}
          {count > 0 && <strong>, {formatCount(count)} selected</strong>}
        </p>
        <div className="actions">
          <button type="button" onClick={() => setChosen(chosen === "all" ? [] : "all")}>
            {chosen === "all" ? "Select none" : `Select all ${formatCount(total)}`}
          </button>
          {count > 0 && chosen !== "all" && (
            <button type="button" onClick={() => setChosen([])}>
              Select none
            </button>
          )}
          {count > 0 && <RetryHosts label="Retry" {...selected} />}
          {count > 0 && <ForgetHosts label="Forget" {...selected} />}
          <Export rows={chosen === "all" ? [] : chosen} query={{ ...filter, sort, order }} />
        </div>
        <div className="actions">
          <select
            aria-label="Order by"
            value={sort}
            onChange={({ target }) => sortBy(target.value, order === "descending")}
          >
            {HOST_SORTS.map((key) => (
              <option key={key} value={key}>
                by {SORTS[key].toLowerCase()}
              </option>
            ))}
          </select>
          <button
            type="button"
            aria-pressed={order === "descending"}
            onClick={() => sortBy(sort, order !== "descending")}
          >
            Reverse
          </button>
          {total > hosts.length &&
            turn("Previous", Math.min(offset, total) - PAGE_HOSTS, offset > 0)}
          {total > hosts.length && turn("Next", offset + PAGE_HOSTS, offset + PAGE_HOSTS < total)}
        </div>
      </div>
      <HostTable
        hosts={hosts}
        hasGroups={!filter.groupId && groupCount > 1}
        sortOf={sortOf}
        selection={{ has, toggle }}
      />
    </>
  );
}

/** Without it, Excel doesn't read a file as UTF-8. */
const BYTE_ORDER_MARK = "\ufeff";

/** Saves some rows, or without any all hosts that match. */
function Export({ rows, query }: { rows: readonly HostRow[]; query: Query }): ReactNode {
  const [isBusy, run] = useAction();
  const save = async () => {
    const parts =
      rows.length > 0
        ? [...csvLines(rows, isoText)]
        : [await requestCsv(pathOf("hostsCsv", query))];
    const href = URL.createObjectURL(new Blob([BYTE_ORDER_MARK, ...parts], { type: "text/csv" }));
    Object.assign(document.createElement("a"), { href, download: "hosts.csv" }).click();
    URL.revokeObjectURL(href);
    return `Exported ${rows.length > 0 ? hostsText(rows.length) : "all hosts that match"} as hosts.csv.`;
  };
  return (
    <button type="button" aria-disabled={isBusy} onClick={() => run(save)}>
      {rows.length > 0 ? `Export ${formatCount(rows.length)} as CSV` : "Export CSV"}
    </button>
  );
}
