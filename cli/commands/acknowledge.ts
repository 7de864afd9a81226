/**
 * `greenwave acknowledge`: acknowledges an active alarm across the district. Each node on which the
 * alarm is active records the operator's name until the alarm clears.
 */

import { toAuditName } from '../../protocol/cluster/audit.ts';
import { formatNames } from '../../protocol/list-text.ts';
import { acknowledgeAlarms } from '../../runtime/district/operator/alarm-acknowledgement.ts';
import { ClusterCommand } from '../options/cluster-command.ts';
import { withDistrictAction } from '../options/district-action.ts';
import { findUserName, reasonOption } from '../options/district-connection.ts';
import { USAGE_OR_DISTRICT_ERROR } from '../options/documented-command.ts';
import { warn } from '../options/operator-command.ts';

interface Options {
  readonly by?: string;
}

const definition = new ClusterCommand('acknowledge', { toleratesMistakes: true })
  .argument(
    '<about>',
    'subject of the alarm: an intersection, sensor or node, as shown by greenwave status',
  )
  .option('--by <name>', 'name of the acknowledging operator (default: your user name)')
  .addOption(reasonOption())
  .document({
    notes: [
      'The alarm stays active until its cause is resolved. The operator’s name appears in ' +
        '`greenwave status`, the journal and the metrics, so that other operators know that ' +
        'the alarm is being handled. If the alarm recurs, it must be acknowledged again. ' +
        'Without a leader, the reachable nodes still record the acknowledgement, but `greenwave history` does not list it.',
    ],
    examples: [
      {
        does: 'Acknowledge the alarm for node n4 as user ann',
        run: 'greenwave acknowledge n4 --by ann',
        prints: 'ann acknowledged n4: nodeLost (n1, n2, n3, n5, n6)',
      },
    ],
    exits: {
      0: 'the alarm was acknowledged',
      1: 'no matching alarm is active',
      2: USAGE_OR_DISTRICT_ERROR,
      5: 'an alarm is active, but no node has confirmed the acknowledgement',
    },
  });

export const acknowledgeCommand = withDistrictAction(
  definition,
  async ({ run }, options: Options, about) => {
    const by = toAuditName(options.by || findUserName());
    const { result, finish } = await run({
      needs: 'peer',
      prepare: (session) => acknowledgeAlarms(session, about, by),
    });
    const { alarms, isRecorded, leaderless } = result;
    if (leaderless.length > 0)
      warn(
        `there is no leader, so this answer comes only from ${formatNames(leaderless)}, and may be old`,
      );
    if (alarms.length > 0 && !isRecorded)
      warn('the acknowledgement may be missing from the history');
    const list = alarms.map(({ alarm, nodes }) => `${alarm} (${nodes.join(', ')})`).join(', ');
    const text =
      alarms.length > 0 ? `${by} acknowledged ${about}: ${list}` : `no active alarm for ${about}`;
    finish(alarms.length > 0 ? 0 : 1, { about, by, alarms }, text);
  },
);
