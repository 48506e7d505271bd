import { parseMisfit } from "../../../core/clients/workload/index.js";
import { type Fields, fieldsOf, numberOf, printable, textOf } from "../../../core/view/index.js";
import {
  facts,
  factsBack,
  findFact,
  type LoggedFact,
  lastFact,
  type Timeline,
} from "../timeline/index.js";
import {
  moment,
  story,
  type Violation,
  type ViolationMoment,
  type ViolationStory,
} from "./story.js";
import { phrased } from "./words.js";

/** A request of a client, with its reply. */
interface Call {
  readonly asked: LoggedFact;
  readonly answered: LoggedFact;
  /** The host whose member replied. */
  readonly member: string;
  readonly revision: number;
}

/** A reply that no order of the requests explains: a stale read, or a write that others contradict. */
export function impossibleReply(timeline: Timeline, { detail }: Violation): ViolationStory | null {
  const misfit = parseMisfit(detail);
  if (misfit === null) return null;
  const { request, from, to, found, possible } = misfit;
  const call = callAt(timeline, from, to);
  const [asked, told] = [shortened(request), shortened(found)];
  if (call === null) {
    return story(`an impossible reply: ${requestName(asked)} returned ${told}`, []);
  }
  const isRead = /^(?:get|list)\(/.test(request);
  const { member, asked: begin, answered, revision } = call;
  const client = begin.host;
  const known = knownBefore(timeline, begin, isRead ? revision + 1 : revision);
  const reply = `${member} answered ${client}'s ${requestName(asked)} with ${told}`;
  const moments = [
    ...aboutMember(timeline, member, begin),
    moment(begin, `${client} sent ${asked} to ${member}`),
    moment(answered, `${member} answered with ${told}`),
  ];
  if (known === null) {
    const other = shortened(possible);
    return story(`an impossible reply: ${reply}, where only ${other} was possible`, moments);
  }
  const what = isRead ? "a stale read" : "a committed write was lost";
  return story(`${what}: ${reply}, although ${known.text}`, [known, ...moments]);
}

/** A request by name, without the parts of a transaction. */
function requestName(request: string): string {
  return request.startsWith("txn(") ? "transaction" : request;
}

/** Finds a request by the times of the check, which are rounded to ms. */
function callAt(timeline: Timeline, from: number, to: number): Call | null {
  const ms = (at: number) => (at / 1_000_000).toFixed(3);
  const last = timeline.seekTime((to + 0.001) * 1_000_000);
  for (const answered of factsBack(timeline, ["client.returned"], last)) {
    if (answered.at < (to - 0.001) * 1_000_000) return null;
    if (ms(answered.at) !== to.toFixed(3)) continue;
    const { call } = answered.fields;
    const asked = lastFact(timeline, ["client.invoked"], answered.index, ({ host, fields }) => {
      return host === answered.host && fields.call === call;
    });
    if (asked === null || ms(asked.at) !== from.toFixed(3)) continue;
    return {
      asked,
      answered,
      member: asked.fields.member,
      revision: revisionOf(answered),
    };
  }
  return null;
}

/** The revision that a client has learned with a fact; 0 if there is none. */
function revisionOf({
  kind,
  data,
  fields,
}: LoggedFact<"client.returned" | "client.watch-told">): number {
  if (kind === "client.watch-told") return numberOf(fields.told, "revision");
  return numberOf(headerOf(data), "revision");
}

const headerOf = (data: Fields): Fields => fieldsOf(fieldsOf(data.response).header);

/** The first client that knew of a revision before a request began. */
function knownBefore(
  timeline: Timeline,
  { index }: LoggedFact,
  revision: number,
): ViolationMoment | null {
  const kinds = ["client.returned", "client.watch-told"] as const;
  const fact = findFact(
    facts(timeline, kinds, 0, { until: index - 1 }),
    (each) => revisionOf(each) >= revision,
  );
  if (fact === null) return null;
  const known = revisionOf(fact);
  if (fact.kind === "client.watch-told") {
    return moment(fact, `a watch had told ${fact.host} of revision ${known} before`);
  }
  const asked = lastFact(timeline, ["client.invoked"], fact.index, ({ host, fields }) => {
    return host === fact.host && fields.call === fact.fields.call;
  });
  const request = fieldsOf(asked?.data.request);
  const about = textOf(request, "op") === "kv-put" ? ` for ${putText(request)}` : "";
  return moment(fact, `${fact.host} had received revision ${known}${about} before`);
}

function putText(request: Fields): string {
  const [key, value] = [textOf(request, "key"), textOf(request, "value")];
  return shortened(`put(${JSON.stringify(key)}, ${JSON.stringify(value)})`);
}

/** What the member was when it replied, and the last fault on it. */
function aboutMember(
  timeline: Timeline,
  member: string,
  { index }: LoggedFact,
): (ViolationMoment | null)[] {
  const role = lastFact(timeline, ["etcd.role"], index, ({ host }) => host === member);
  const down = lastFact(timeline, ["host.down"], index, ({ host }) => host === member);
  return [role, down].map((fact) => phrased(timeline, fact));
}

/** Values of clients may be thousands of equal characters long. */
function shortened(text: string): string {
  return printable(text).replace(/([^\w\s])\1{5,}/g, "$1$1$1");
}
