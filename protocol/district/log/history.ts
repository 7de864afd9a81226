/**
 * The entries of a district's history. They hold values as the state had them, and readers put them
 * into words, so that a later release can reword them and still compute the same state.
 */

import { auditSchema, HISTORY_MAX } from '../../cluster/audit.ts';
import { count, type Static, type TSchema, Type } from '../../schema.ts';
import { planSchema } from '../plan.ts';
import { scheduleSchema, signalTimingSchema } from './plan-settings.ts';

const fromTo = <T extends TSchema>(value: T) => ({
  from: Type.Optional(value),
  to: Type.Optional(value),
});

const runningSchema = Type.Object({
  id: Type.String(),
  cycleS: Type.Number({ description: 'The common cycle, or 0 if all signals run free.' }),
});

const changeSchema = Type.Union(
  [
    Type.Object({
      kind: Type.Literal('timing'),
      plan: Type.Optional(
        Type.String({ description: 'Absent if another plan began to run, or for an adjustment.' }),
      ),
      intersection: Type.String(),
      ...fromTo(signalTimingSchema),
    }),
    Type.Object({ kind: Type.Literal('cycle'), plan: Type.String(), ...fromTo(Type.Number()) }),
    Type.Object({
      kind: Type.Literal('schedule'),
      ...fromTo(scheduleSchema),
      hadTimetable: Type.Optional(
        Type.Boolean({ description: 'True if an operator’s timetable was in force.' }),
      ),
    }),
    Type.Object({
      kind: Type.Literal('running'),
      ...fromTo(runningSchema),
      manual: Type.Optional(planSchema),
      untilMs: Type.Optional(Type.Number()),
    }),
    Type.Object({
      kind: Type.Literal('value'),
      name: Type.String(),
      intersections: Type.Optional(Type.Array(Type.String())),
      ...fromTo(Type.Unknown()),
    }),
  ],
  {
    title: 'Change',
    description:
      'A value before and after an entry. `from` or `to` is absent where there was none. `manual` is the plan that an operator ran until then, and `untilMs` the time at which it was to end.',
  },
);
export type Change = Static<typeof changeSchema>;

export const historyEntrySchema = Type.Object(
  {
    kind: Type.String({ description: 'Kind of the command.' }),
    text: Type.String({ description: 'Description of the command.' }),
    by: auditSchema,
    number: Type.Optional(count),
    isAutomatic: Type.Optional(Type.Boolean({ description: 'True if no person decided this.' })),
    intersections: Type.Optional(Type.Array(Type.String())),
    changes: Type.Optional(Type.Array(changeSchema)),
  },
  {
    title: 'History entry',
    description: 'Until all members have the feature `planSet`, it has no optional field.',
  },
);
export type HistoryEntry = Static<typeof historyEntrySchema>;

/** The fields of the replicated state. The previous release reads no longer `history`. */
export const historyFields = {
  history: Type.Optional(
    Type.Array(historyEntrySchema, {
      maxItems: HISTORY_MAX,
      description: 'The most recent entries of the history, oldest first.',
    }),
  ),
  earlierHistory: Type.Optional(
    Type.Array(historyEntrySchema, { description: 'The entries before those of `history`.' }),
  ),
  historyCount: Type.Optional(
    Type.Integer({ minimum: 0, description: 'The highest number that an entry has had.' }),
  ),
};

interface StoredHistory {
  readonly history?: readonly HistoryEntry[];
  readonly earlierHistory?: readonly HistoryEntry[];
}

/** Lists all entries, oldest first. */
export const listHistory = ({
  earlierHistory = [],
  history = [],
}: StoredHistory): HistoryEntry[] => [...earlierHistory, ...history];
