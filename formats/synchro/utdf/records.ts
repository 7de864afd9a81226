/** The rows of a UTDF table, as `tables.ts` parses them. */

/** The values of a row, keyed by column name, such as `nbl`, `d1` or `data`. */
export type Row = ReadonlyMap<string, string>;

/** The rows of one node in a table, keyed by record name, such as `upid` or `mingreen`. */
export type Records = ReadonlyMap<string, Row>;
