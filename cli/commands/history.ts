/** `greenwave history`: lists the ended alarms and who changed what, and undoes a change of timing. */

import { Option } from 'commander';
import {
  collectEndedAlarms,
  selectEndedAlarms,
} from '../../runtime/district/history/ended-alarms.ts';
import { listHistoryItems } from '../../runtime/district/history/history-items.ts';
import { undoEntry } from '../../runtime/district/history/undo-command.ts';
import { formatDuration } from '../../runtime/durations.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { ClusterCommand } from '../options/cluster-command.ts';
import { withDistrictAction } from '../options/district-action.ts';
import { auditOptions } from '../options/district-connection.ts';
import { UNKNOWN_OUTCOME, USAGE_OR_DISTRICT_ERROR } from '../options/documented-command.ts';
import { integerInRange } from '../options/options.ts';
import { formatChanges, formatHistory } from '../output/history-text.ts';
import { describeLastingPlan, finishPlanChange, formatPlanEffect } from '../output/plan-text.ts';

interface Options {
  readonly last?: number;
  readonly intersection?: string;
  readonly undo?: number;
  readonly reason?: string;
}

const parseCount = integerInRange(1, 1_000_000_000);

const definition = new ClusterCommand('history', { toleratesMistakes: true })
  .option('--last <count>', 'list only the most recent entries and ended alarms', parseCount)
  .option('--intersection <id>', 'list only what concerns this intersection')
  .addOption(
    new Option('--undo <number>', 'restore the plan or schedule from before this entry')
      .argParser(parseCount)
      .conflicts(['last', 'intersection']),
  )
  .addOptions(auditOptions())
  .document({
    notes: [
      'Each entry has its number, time and author, the old and new values, and the `--reason` of ' +
        'its command. The leader verifies the key and sets the time. The user is the name that ' +
        'the client stated: the login name, or the value of `--by`.',
      'The alarms that have ended come first, each with its start and end. The nodes report them.',
      'Orders, calls and the leader’s decisions never displace a person’s change of timing. ' +
        '`--undo` refuses if a value has been changed since. See docs/operate/history.md.',
    ],
    examples: [
      {
        does: 'Change an offset as user ann, then list the last entry',
        run: 'greenwave plan --offset a4=13 --by ann --reason "new bus stop"\ngreenwave history --last 1',
        prints: '…ann…a4…offset: … → 13\n  reason: new bus stop',
      },
    ],
    exits: {
      0: 'the history was printed, or the old values are in effect',
      1: 'the old values are committed, but a signal has not confirmed them',
      2: USAGE_OR_DISTRICT_ERROR,
      5: UNKNOWN_OUTCOME,
    },
  });

export const historyCommand = withDistrictAction(
  definition,
  async ({ district, read, run }, { undo: number, reason, ...selection }: Options) => {
    if (number !== undefined) {
      const completion = await run({
        needsHistory: true,
        prepare: (session) => undoEntry(session, { number, reason }),
        committed: ({ commitMs, changes }) =>
          [
            `undid entry ${number} after ${formatDuration(commitMs)}`,
            ...formatChanges(changes),
          ].join('\n'),
        settled: formatPlanEffect,
        inForce: describeLastingPlan,
      });
      const { result, finish } = completion;
      if (result.unchanged) {
        const text = `the values from before entry ${number} are in force already`;
        return finish(0, { outcome: 'done', ...result }, text);
      }
      return finishPlanChange(completion);
    }
    const { result, finish } = await read(
      async (session) => {
        const items = listHistoryItems(session.state(), selection);
        const { intersection: id } = selection;
        const isKnown = (one: string) =>
          session.intersections().has(one) ||
          items.some((item) => item.intersections.includes(one));
        if (id !== undefined && !isKnown(id))
          throw new OperatorError(`the district and its history have no intersection ${id}`);
        const endedAlarms = selectEndedAlarms(await collectEndedAlarms(session), selection);
        return { history: items, endedAlarms };
      },
      { needsHistory: true },
    );
    finish(0, result, formatHistory(result, district.timeZone));
  },
);
