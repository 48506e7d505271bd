import type { ReactNode } from "react";
import type { FailureCounts, Failures } from "../../../../core/dashboard/index.js";
import { capitalised, formatCount } from "../../../../core/view/index.js";
import { addressOf, hostFilterOf, type Query } from "../address.js";
import { ForgetHosts, RetryHosts } from "../forms/many-hosts.js";
import { useSession } from "../session.js";
import { hostsText } from "../words.js";
import { Section, Table } from "./layout.js";

interface FailuresProps {
  readonly failures: Failures;
  /** The filter for all of them on the screen `hosts`. */
  readonly of: Query & { readonly failedOn: string };
  readonly isHalted: boolean;
}

/** The hosts on which a release has gone wrong, by cause and by platform. Each number leads to its hosts. */
export function FailureTables({ failures, of, isHalted }: FailuresProps): ReactNode {
  const { can, overview } = useSession();
  if (failures.hosts === 0) return null;
  const link = (text: string, more: Query) => (
    <a href={addressOf("hosts", { ...of, ...more })}>{text}</a>
  );
  const actions = ({ hosts, barred, silent }: FailureCounts, about: string, more: Query) => {
    const filter = hostFilterOf({ ...of, cause: "reported", ...more });
    if (hosts === silent)
      return (
        <ForgetHosts
          label="Forget all"
          about={about}
          hosts={{ filter: { ...filter, cause: "silence" } }}
        />
      );
    if (barred === 0 && !isHalted) return <small>no host is barred</small>;
    return (
      <RetryHosts
        label="Retry all"
        about={about}
        hosts={{ filter }}
        failed={{ version: of.failedOn, barred }}
      />
    );
  };
  return (
    <>
      <Section
        title={`Problems on ${hostsText(failures.hosts)}`}
        actions={
          <>
            {link("List them", {})}
            {can("retry-hosts") && actions(failures, "failures", {})}
          </>
        }
      >
        <Table
          rows={failures.byCause}
          keyOf={({ cause }) => cause}
          columns={{
            Cause: ({ cause, text }) => link(capitalised(text), { cause }),
            Affected: ({ hosts, barred }) => (
              <>
                {hostsText(hosts)} {barred > 0 && <small>{formatCount(barred)} barred</small>}
              </>
            ),
            Platforms:
              overview.mode === "service" &&
              (({ cause, platforms }) => (
                <div className="row">
                  {platforms.map(([platform, hosts]) => (
                    <span key={platform}>
                      {link(`${formatCount(hosts)} on ${platform}`, { cause, platform })}
                    </span>
                  ))}
                </div>
              )),
            Actions:
              can("retry-hosts") &&
              ((row) => actions(row, `where ${row.text}`, { cause: row.cause })),
          }}
        />
      </Section>{" "}
      {overview.mode === "service" && (
        <Section title="Problems by platform">
          <Table
            rows={failures.byPlatform}
            keyOf={({ platform }) => platform}
            columns={{
              Platform: ({ platform }) => link(platform, { platform }),
              Affected: ({ hosts, tried, lacks }) => (
                <>
                  {formatCount(hosts)} of {hostsText(tried)} that got the release{" "}
                  {lacks && (
                    <small>The release lacks {lacks}, which the post-install step may need.</small>
                  )}
                </>
              ),
              Actions:
                can("retry-hosts") &&
                ((row) => actions(row, `on ${row.platform}`, { platform: row.platform })),
            }}
          />
        </Section>
      )}
    </>
  );
}
