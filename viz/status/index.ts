/**
 * The texts of `orrery status` and `orrery compare`, for a terminal of 80 columns.
 *
 *     process.stdout.write(formatSurvey(survey(readings)));
 */
export { formatModelComparison } from "./comparison.js";
export { formatSurvey, nameRanges } from "./survey.js";
