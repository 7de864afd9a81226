/**
 * `greenwave timetable`: shows the time-of-day schedule of plans, or sets a timetable that
 * overrides the agreed schedule.
 */

import { findUnknownPlans } from '../../protocol/district/plan-timetable.ts';
import { describeMissingTimeZone } from '../../protocol/district/time-zone.ts';
import { requireNamedPlan } from '../../runtime/district/operator/plan-proposal.ts';
import {
  AUTOMATIC_PLAN,
  formatTimetableRows,
  parseTimetable,
} from '../../runtime/district/operator/timetable-rows.ts';
import { formatDuration } from '../../runtime/durations.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { ClusterCommand } from '../options/cluster-command.ts';
import { withDistrictAction } from '../options/district-action.ts';
import { auditOptions } from '../options/district-connection.ts';
import { UNKNOWN_OUTCOME, USAGE_OR_DISTRICT_ERROR } from '../options/documented-command.ts';
import { describeTimetable, formatPrecedence } from '../output/timetable-text.ts';

interface Options {
  readonly set?: readonly string[];
  readonly fromFile?: true;
}

const definition = new ClusterCommand('timetable', {
  toleratesMistakes: true,
  adHocRefusal: 'they have no plans to schedule',
})
  .option(
    '--set <row>',
    'start a plan on the given days and time, such as "mon-fri 07:00 rush" (repeatable)',
    (row: string, rows: readonly string[] = []) => [...rows, row],
  )
  .option(
    '--from-file',
    'remove the timetable of --set, and revert to the schedule from the district file',
  )
  .addOptions(auditOptions())
  .document({
    notes: [
      `Plan names refer to the agreed plans; \`${AUTOMATIC_PLAN}\` starts the default ` +
        'plan. A plan stays active until the next timetable entry starts, even past ' +
        'midnight. The new entries replace all previous ones, and override the schedule in ' +
        'the district file on ordinary days. On holidays and special dates listed in the ' +
        'file, the schedule in the file still applies.',
      'Times are in the district file’s `timeZone`, which is required. The plan changes within one minute of ' +
        'the scheduled time. A plan that runs by hand takes precedence ' +
        'until it is cancelled with `greenwave plan --automatic`.',
    ],
    examples: [
      {
        does: 'Show the timetable',
        run: 'greenwave timetable',
        prints: 'The district has no schedule, which lets the leader select the plan.…',
      },
      {
        does: 'Enable automatic plan selection all day, then revert to the schedule in the district file',
        run: `greenwave timetable --set "daily 00:00 ${AUTOMATIC_PLAN}"\ngreenwave timetable --from-file`,
        prints: 'committed as entry 45 after 12 ms\ncommitted as entry 46 after 12 ms',
      },
    ],
    exits: {
      0: 'the timetable was printed, or the change was committed',
      2: USAGE_OR_DISTRICT_ERROR,
      5: UNKNOWN_OUTCOME,
    },
  });

export const timetableCommand = withDistrictAction(
  definition,
  async ({ district, run, read }, { set, fromFile }: Options) => {
    if (set && fromFile) throw new OperatorError('--set and --from-file cannot be used together');
    if (!set && !fromFile) {
      const { result, finish } = await read((session) =>
        describeTimetable(session.state(), district),
      );
      return finish(0, result.result, result.text);
    }
    const timetable = set && parseTimetable(set);
    const zoneProblem = timetable && describeMissingTimeZone(district, timetable);
    if (zoneProblem) throw new OperatorError(zoneProblem);
    const command = { kind: 'timetable.set' as const, ...(timetable && { timetable }) };
    const { result, finish } = await run({
      prepare: (session) => {
        const state = session.state();
        for (const id of timetable ? findUnknownPlans(timetable, []) : [])
          requireNamedPlan({ state, district }, id);
        const former = state.timetable;
        const rows = former && formatTimetableRows(former).map((row) => row.join(' '));
        const { send, readCommit } = session.prepareEntries(command);
        return {
          send,
          result: () => ({ ...readCommit(), precedence: formatPrecedence(state) }),
          undo: [
            { name: 'timetable', options: rows ? { '--set': rows } : { '--from-file': true } },
          ],
        };
      },
      committed: ({ index, commitMs, precedence }) =>
        [`committed as entry ${index} after ${formatDuration(commitMs)}`, ...precedence].join('\n'),
    });
    finish(0, { timetable: timetable ?? null, index: result.index, commitMs: result.commitMs });
  },
);
