import { openLog } from "../../adapters/index.js";
import { nowOf, Timeline } from "../../viz/index.js";

const log = openLog("run.orlog");
if (!log.ok) throw new Error(log.diagnostics[0]?.found);
const timeline = Timeline.of(log.value.header, log.value.records());
const now = nowOf(timeline.at(timeline.seekTime(60_000_000)));
console.log(now.running("web.service"), now.leader(), now.quorum());
