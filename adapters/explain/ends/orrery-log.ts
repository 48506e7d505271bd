import { parseJson } from "../../../core/kernel/index.js";
import { factSentence, fieldsOf, HostNames, numberOf, textOf } from "../../../core/view/index.js";
import { withoutSecrets } from "../../../sim/secrets/index.js";
import { clockOf } from "../../../viz/analysis/timeline/index.js";
import type { Glimpse } from "../../../viz/tui/index.js";
import { openLog } from "../../files/orlog/index.js";
import { readEnds } from "./file-ends.js";

/** The hosts and the last facts of a log of Orrery; null if the file is none. Checksums are left to the whole reading. */
export function endsOfLog(path: string): Glimpse | null {
  const opened = openLog(path);
  if (!opened.ok) return null;
  const { header } = opened.value;
  opened.value.close();
  const { bytes, tail } = readEnds(path);
  const names = HostNames.of(header);
  const { format } = clockOf(header);
  // The last line of a log that is still being written may be cut.
  const records = tail
    .map((line) => fieldsOf(parseJson(line)))
    .filter(({ at }) => typeof at === "number");
  const lines = records
    .filter(({ type }) => type === "fact")
    .map((record) => {
      const [kind, host] = [textOf(record, "kind"), textOf(record, "host")];
      const text = withoutSecrets(factSentence({ kind, host, data: record.data }, names));
      return { time: format(numberOf(record, "at")), writer: host, text, isError: false };
    });
  const last = records.at(-1);
  const times = last === undefined ? "" : `${format(0)} to ${format(numberOf(last, "at"))}`;
  return { files: [{ file: path, bytes, hosts: names.hosts, times, lines }], others: 0, bytes };
}
