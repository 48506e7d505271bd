import * as core from "../../../core/operate/status/index.js";

/** What one look at a host showed. Real and simulated hosts give the same. */
interface HostStatus extends Omit<core.HostStatus, "unread"> {
  /** What could not be read, each with its reason: `slots: needs root`. */
  readonly unknown?: readonly string[];
}

interface SurveyedHost extends Omit<core.SurveyedHost, "status"> {
  /** What was read; null if the host did not answer. */
  readonly status: HostStatus | null;
}

/** What one look at all hosts shows. */
interface Survey extends Omit<core.Survey, "hosts"> {
  /** Each host that was asked. */
  readonly hosts: readonly SurveyedHost[];
}

/** The output of `status --json`. */
export function surveyJson(survey: core.Survey): Survey {
  const hosts = survey.hosts.map((host): SurveyedHost => {
    if (host.status?.unread === undefined) return host;
    const { unread, ...status } = host.status;
    return { ...host, status: { ...status, unknown: core.describeUnread({ unread }) } };
  });
  return { ...survey, hosts };
}
