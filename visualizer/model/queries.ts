/**
 * What the web UI can ask its server about a live district, besides the journal. A query changes
 * nothing, so a read-only server answers it too. `server/query-handlers.ts` has the answers.
 */
import { unixTimeSchema } from '../../protocol/district/events/event-log-messages.ts';
import type { SheetBlock } from '../../protocol/district/phase-settings.ts';
import type { Plan } from '../../protocol/district/plan.ts';
import type { EditableTiming, EditPreview } from '../../protocol/district/plan-review.ts';
import { type Static, Type } from '../../protocol/schema.ts';
import { createRequestSchema, nameSchema } from './actions.ts';
import {
  type EndedAlarmRow,
  type EntryRow,
  type Listing,
  listingSchema,
  type Reading,
  timingEditSchema,
} from './records.ts';

export const queryTable = {
  /** Lists the plans that an operator can run by hand. */
  planNames: Type.Object({}),
  /** Lists the plans whose cycles count from local midnight, for comparison with an event log. */
  midnightPlans: Type.Object({}),
  /** Fetches a period of a node's event log. */
  eventLog: Type.Object({
    node: nameSchema,
    fromMs: unixTimeSchema,
    toMs: unixTimeSchema,
    isSequel: Type.Boolean(),
  }),
  /** Says when the plan that runs by hand ends, if it has a duration. */
  planEnd: Type.Object({}),
  /** Asks the nodes of a signal which preemption they serve. */
  servedPreemption: Type.Object({ intersection: nameSchema }),
  timingSheet: Type.Object({ intersection: nameSchema }),
  /** Computes the result of an edit, and commits nothing. */
  timingPreview: timingEditSchema,
  history: listingSchema,
  /** Asks every node for the alarms that have ended. */
  endedAlarms: listingSchema,
} as const;

/** The answer to each query. It travels as JSON. */
export interface QueryAnswers {
  planNames: readonly string[];
  /** The excerpt as the node has encoded it. */
  eventLog: string;
  midnightPlans: readonly Plan[];
  planEnd: { readonly untilMs?: number | undefined };
  servedPreemption: {
    readonly group: string | undefined;
    /** The call of a `district` can be cancelled. Absent if the source is unknown. */
    readonly source: 'cabinet' | 'district' | undefined;
  };
  timingSheet: { reading: Reading; blocks: SheetBlock[]; timings: EditableTiming[] };
  timingPreview: EditPreview;
  history: Listing<EntryRow>;
  /** `gaps` says whose alarms may be missing. */
  endedAlarms: Listing<EndedAlarmRow> & { gaps: string[] };
}

export type QueryKind = keyof typeof queryTable;
export type Query<K extends QueryKind = QueryKind> = {
  [P in K]: { readonly kind: P } & Static<(typeof queryTable)[P]>;
}[K];

export const querySchema = createRequestSchema<Query>(Object.entries(queryTable));
