/** Answers the queries of the Timing and History views, with the functions of `greenwave plan` and `history`. */
import { traitsOf } from '../../protocol/district/log/command-traits.ts';
import { decodeCommand } from '../../protocol/district/log/decoded-command.ts';
import type { State } from '../../protocol/district/log/log-commands.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { summariseChangeRows } from '../../runtime/district/history/change-rows.ts';
import {
  collectEndedAlarms,
  describeMissingAlarms,
  selectEndedAlarms,
} from '../../runtime/district/history/ended-alarms.ts';
import { listHistoryItems } from '../../runtime/district/history/history-items.ts';
import { createTimestampFormatter } from '../../runtime/district/history/local-timestamp.ts';
import { deriveUndo } from '../../runtime/district/history/undo.ts';
import type { DistrictSession } from '../../runtime/district/operator/district-session.ts';
import { listSheetBlocks } from '../../runtime/district/timing-sheet/sheet-blocks.ts';
import { listEditableTimings } from '../../runtime/district/timing-sheet/timing-edit.ts';
import {
  buildTimingSheet,
  readSheetSource,
} from '../../runtime/district/timing-sheet/timing-sheet.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import type { Query, QueryAnswers } from '../model/queries.ts';
import type { EntryRow, Reading } from '../model/records.ts';

interface Context {
  readonly district: District;
  readonly session: DistrictSession;
}

const describeReading = ({ district, session }: Context): Reading => ({
  time: createTimestampFormatter(district.timeZone)(Date.now()),
  timeZone: district.timeZone,
  mayBeOld: session.client.leader() === null,
});

export const answerTimingSheet = (
  { intersection }: Query<'timingSheet'>,
  context: Context,
): QueryAnswers['timingSheet'] => {
  const { district, session } = context;
  const state = session.state();
  const source = readSheetSource(state, district);
  const intersections = source.intersections.filter(({ id }) => id === intersection);
  if (intersections.length === 0)
    throw new OperatorError(`${intersection} has not joined the district`);
  return {
    reading: describeReading(context),
    blocks: listSheetBlocks(buildTimingSheet({ ...source, intersections })).toReversed(),
    timings: listEditableTimings({ state, district }, intersection),
  };
};

const describeUndo = (
  state: State,
  number: number | null,
): Pick<EntryRow, 'undo' | 'isOutdated'> => {
  if (number === null) return {};
  const undo = deriveUndo(state, number, Date.now());
  if ('code' in undo) return { isOutdated: undo.code === 'changedSince' };
  if (undo.commands.length === 0) return {};
  const intersections = undo.commands
    .map(decodeCommand)
    .flatMap((command) => traitsOf(command).permission?.(command)?.intersections ?? []);
  return {
    undo: {
      intersections: [...new Set(intersections)],
      changes: summariseChangeRows(undo.changes),
    },
  };
};

export const answerHistory = (
  { intersection, last }: Query<'history'>,
  context: Context,
): QueryAnswers['history'] => {
  const state = context.session.state();
  const formatTime = createTimestampFormatter(context.district.timeZone);
  const items = listHistoryItems(state, { intersection, last: last + 1 });
  return {
    reading: describeReading(context),
    hasOlder: items.length > last,
    rows: items.slice(-last).map(({ number, by: { atMs }, author, text, reason, changes }) => ({
      number,
      ...(atMs !== undefined && { atMs, time: formatTime(atMs) }),
      author,
      text,
      reason,
      changes: summariseChangeRows(changes),
      ...describeUndo(state, number),
    })),
  };
};

export const answerEndedAlarms = async (
  { intersection, last }: Query<'endedAlarms'>,
  context: Context,
): Promise<QueryAnswers['endedAlarms']> => {
  const ended = await collectEndedAlarms(context.session);
  const { alarms } = selectEndedAlarms(ended, { intersection });
  const formatTime = createTimestampFormatter(context.district.timeZone);
  return {
    // The nodes report their alarms without a leader.
    reading: { ...describeReading(context), mayBeOld: false },
    hasOlder: alarms.length > last,
    gaps: describeMissingAlarms(ended),
    rows: alarms.slice(-last).map(({ sinceMs, untilMs, text, details }) => ({
      start: formatTime(sinceMs),
      end: formatTime(untilMs),
      text,
      details,
    })),
  };
};
