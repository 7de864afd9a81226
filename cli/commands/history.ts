/** `greenwave history`: lists the most recent operator commands and who gave them. */

import { HISTORY_MAX } from '../../protocol/cluster/audit.ts';
import { formatStoredText } from '../../protocol/district/log/order-text.ts';
import { ClusterCommand } from '../options/cluster-command.ts';
import { withDistrictAction } from '../options/district-action.ts';
import { USAGE_OR_DISTRICT_ERROR } from '../options/documented-command.ts';
import { integerInRange } from '../options/options.ts';
import { formatHistory } from '../output/history-text.ts';

interface Options {
  readonly last?: number;
}

const definition = new ClusterCommand('history', { toleratesMistakes: true })
  .option('--last <count>', 'list only the most recent commands', integerInRange(1, HISTORY_MAX))
  .document({
    notes: [
      `The district keeps its last ${HISTORY_MAX} orders, plans, timetables, preemptions, ` +
        'timing changes and acknowledgements. Older ones remain in the journals of the nodes.',
      'The leader verifies the key and sets the time. The user is the name that the client ' +
        'stated: the login name, or the value of `--by`.',
    ],
    examples: [
      {
        does: 'Set the timetable as user ann, then list the last command',
        run: 'greenwave timetable --from-file --by ann\ngreenwave history --last 1',
        prints: 'committed as entry 45 after 12 ms\n…ann…plans revert to their configured hours…',
      },
    ],
    exits: { 0: 'the history was printed', 2: USAGE_OR_DISTRICT_ERROR },
  });

export const historyCommand = withDistrictAction(
  definition,
  async ({ district, read }, options: Options) => {
    const { result, finish } = await read(
      (session) => (session.state().history ?? []).slice(-(options.last ?? HISTORY_MAX)),
      { needsHistory: true },
    );
    const history = result.map((entry) => ({ ...entry, text: formatStoredText(entry.text) }));
    finish(0, { history }, formatHistory(history, district.timeZone));
  },
);
