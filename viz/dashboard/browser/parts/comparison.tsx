import type { ReactNode } from "react";
import type { Comparison, SilentHosts } from "../../../../core/operate/update-server/index.js";
import { formatCount } from "../../../../core/view/index.js";
import { hostsText } from "../words.js";
import { Section, Table } from "./layout.js";

const shareOf = ({ lost, overdue = 0, hosts }: SilentHosts): string =>
  `${formatCount(lost + overdue)} of ${formatCount(hosts)}`;

/** The silent hosts of a release in all groups, beside those of its control group. */
export function ComparisonTable({
  comparison,
}: {
  comparison?: Comparison | undefined;
}): ReactNode {
  if (comparison === undefined || comparison.updated.hosts + comparison.sleepers === 0) return null;
  const { byPlatform, sleepers } = comparison;
  const rows = [
    { ...comparison, key: "", name: "All" },
    ...byPlatform.map((row) => ({
      ...row,
      key: `of ${row.platform}`,
      name: row.platform || "unknown",
    })),
  ];
  return (
    <Section title={`Hosts that fell silent${comparison.rebooting ? " or keep rebooting" : ""}`}>
      <Table
        rows={rows}
        keyOf={({ key }) => key}
        columns={{
          Platform: ({ name }) => name,
          "With the release": ({ updated }) => shareOf(updated),
          "Without it": ({ others }) => shareOf(others),
        }}
      />
      <small>
        In all groups, since the release began or was resumed. It halts if its hosts fall silent far
        more often than the others.
        {sleepers > 0 && ` Left out, because they sleep: ${hostsText(sleepers)}.`}
      </small>
    </Section>
  );
}
