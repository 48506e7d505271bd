/** Decides whether a statement of SQL surely changes nothing and takes no lock. */

/** `keyword` is empty for values and quoted names. */
interface Word {
  readonly kind: string;
  readonly keyword: string;
}

const setOf = (words: string): ReadonlySet<string> => new Set(words.split(/\s+/));

const HARMLESS =
  /^(?:SHOW|DESC|DESCRIBE|USE|BEGIN(?! NOT)|START TRANSACTION|SAVEPOINT|RELEASE|ROLLBACK(?! PREPARED)|ABORT|DISCARD|DEALLOCATE|RESET ALL|LISTEN|UNLISTEN|CLOSE|PREPARE(?! TRANSACTION))\b/;
/** These are harmless unless the rest has a word of `WRITES` or an unknown function. */
const QUERIES = setOf("SELECT WITH VALUES TABLE EXPLAIN DECLARE SET (");
/** UPDATE and SHARE are also in the locking clauses. */
const WRITES = setOf("INSERT UPDATE DELETE MERGE INTO SHARE CREATE EXECUTE");
/** Such a SET outlives the session, or commits. */
const LASTING =
  /\b(?:GLOBAL|PERSIST|PERSIST_ONLY|PASSWORD|DEFAULT ROLE|STATEMENT|AUTOCOMMIT = (?!0|OFF))/;

/** What may come before a parenthesis in a query. Any other function, such as `nextval` or the user's own, may write. */
const PURE =
  setOf(`SELECT FROM WHERE JOIN ON USING AND OR NOT IN EXISTS ANY ALL SOME AS BY HAVING UNION INTERSECT EXCEPT VALUES
  DISTINCT OVER FILTER GROUP LATERAL MATERIALIZED CASE WHEN THEN ELSE BETWEEN LIKE ILIKE LIMIT OFFSET INDEX EXPLAIN ROW ARRAY WITH RECURSIVE
  COUNT SUM MIN MAX AVG BOOL_AND BOOL_OR STRING_AGG GROUP_CONCAT ROW_NUMBER RANK DENSE_RANK LAG LEAD UNNEST GENERATE_SERIES
  COALESCE NULLIF IFNULL ISNULL IF GREATEST LEAST CAST CONVERT CHAR VARCHAR VARYING NUMERIC DECIMAL TIMESTAMP ABS ROUND FLOOR CEIL RANDOM RAND
  LOWER UPPER LENGTH CHAR_LENGTH TRIM CONCAT CONCAT_WS SUBSTR SUBSTRING REPLACE REPEAT POSITION LEFT RIGHT FORMAT MD5 MATCH AGAINST
  NOW DATE EXTRACT AGE TIMEZONE TIMEDIFF CONVERT_TZ CURRENT_TIMESTAMP UTC_TIMESTAMP UNIX_TIMESTAMP ROW_TO_JSON
  VERSION DATABASE SCHEMA USER CURRENT_SCHEMA CURRENT_SCHEMAS CURRENT_DATABASE CURRENT_SETTING SET_CONFIG CURRVAL LASTVAL LAST_INSERT_ID
  FOUND_ROWS CONNECTION_ID FORMAT_TYPE COL_DESCRIPTION OBJ_DESCRIPTION PG_BACKEND_PID PG_SLEEP SLEEP`);
const PURE_FAMILIES =
  /^(?:JSONB?|ARRAY|DATE|TO|TS|REGEXP|ST|PG_GET|PG_IS)_|_IS_VISIBLE$|_TO_TSQUERY$/;

function mayCall(words: readonly Word[], at: number): boolean {
  const { kind, keyword } = words[at] ?? { kind: "sign", keyword: "" };
  if ((kind !== "word" && kind !== "name") || words[at + 1]?.keyword !== "(") return false;
  const namesColumns = /^(?:AS|WITH|RECURSIVE)$/.test(words[at - 1]?.keyword ?? "");
  return !namesColumns && !PURE.has(keyword) && !PURE_FAMILIES.test(keyword);
}

export function mayWrite(words: readonly (Word & { readonly text: string })[]): boolean {
  const first = words[0]?.keyword ?? "";
  const start = (count: number): string =>
    words
      .slice(0, count)
      .map(({ keyword, text }) => keyword || text)
      .join(" ");
  if (HARMLESS.test(start(2))) return false;
  if (!QUERIES.has(first) || (first === "SET" && LASTING.test(start(words.length)))) return true;
  return words.some(
    ({ keyword }, at) =>
      WRITES.has(keyword) ||
      (keyword === "NEXT" && words[at + 1]?.keyword === "VALUE") ||
      mayCall(words, at),
  );
}
