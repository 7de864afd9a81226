/**
 * `greenwave priority`: gives a transit vehicle a single early or extended green, within the limits
 * of the plan. The other signal groups are compensated for the lost time in the next cycle.
 */

import { requestPriority } from '../../runtime/district/operator/transit-priority.ts';
import { formatDuration } from '../../runtime/durations.ts';
import { newStoreId } from '../../runtime/store/level-store.ts';
import { ClusterCommand } from '../options/cluster-command.ts';
import { withDistrictAction } from '../options/district-action.ts';
import { awaitRegistration, byOption } from '../options/district-connection.ts';
import { UNKNOWN_OUTCOME, USAGE_OR_DISTRICT_ERROR } from '../options/documented-command.ts';
import { parseShortDuration } from '../options/options.ts';

const DEFAULT_DURATION_S = 45;

interface Options {
  readonly for: number;
}

const definition = new ClusterCommand('priority', { toleratesMistakes: true })
  .argument('<intersection>', 'intersection id')
  .argument('<group>', 'signal group that serves the vehicle')
  .option(
    '--for <seconds>',
    'maximum time until the vehicle arrives',
    parseShortDuration,
    DEFAULT_DURATION_S,
  )
  .addOption(byOption())
  .document({
    notes: [
      'A green for GROUP is extended by up to 10 s if it would end before the vehicle ' +
        'arrives. A conflicting green is shortened by at most half of the difference between ' +
        'its planned and minimum durations. No stage is skipped and the plan’s offset is ' +
        'preserved: the other signal groups regain the lost time within one or two cycles.',
      'Under adaptive control, a red signal group is instead served as if many vehicles were ' +
        'waiting, so other stages may be skipped.',
      'The request has no effect during preemption. At a shared intersection, greens are ' +
        'scheduled about 20 seconds in advance, and the request affects only greens that have ' +
        'not been scheduled yet.',
    ],
    examples: [
      {
        does: 'Give priority to a bus approaching a5 from the west',
        run: 'greenwave priority a5 W-sr',
        prints: `a5 W-sr: committed as entry 54 after 12 ms
a5 W-sr: green started or extended after 14.8 s`,
      },
    ],
    exits: {
      0: 'the signal group received an early or extended green, or is held in green',
      1: 'the request expired without a green, or an obstacle ended the wait',
      2: USAGE_OR_DISTRICT_ERROR,
      5: UNKNOWN_OUTCOME,
    },
  });

export const priorityCommand = withDistrictAction(
  definition,
  async ({ run }, options: Options, intersection, group) => {
    const call = { id: `transit-${newStoreId()}`, intersection, group, forS: options.for };
    const subject = `${intersection} ${group}`;
    let endMs = 0;
    const hasExpired = () => performance.now() >= endMs;
    const { result, finish } = await run({
      about: [intersection],
      prepare: async (session) => {
        await awaitRegistration(session, [call]);
        return requestPriority(session, call);
      },
      committed: ({ index, commitMs }) => {
        endMs = performance.now() + call.forS * 1000 - commitMs;
        return `${subject}: committed as entry ${index} after ${formatDuration(commitMs)}`;
      },
      settled: ({ greenMs, isHeld }) => {
        if (greenMs === null)
          return `${subject}: no green ${hasExpired() ? `within ${call.forS} s` : 'so far'}`;
        return `${subject}: ${isHeld ? 'is held in green' : `green started or extended after ${formatDuration(greenMs)}`}`;
      },
      inForce: () =>
        hasExpired()
          ? undefined
          : `The request stays in force until ${call.forS} s after its commit.`,
    });
    finish(result.greenMs === null ? 1 : 0, result);
  },
);
