/**
 * `greenwave priority`: gives a transit vehicle an earlier or longer green, once, within the bounds
 * of the plan. The other groups get their time back within the next cycle.
 */

import type { NatsOptions } from '../../integrations/nats/client/connection.ts';
import { duration } from '../../runtime/durations.ts';
import { readDistrict } from '../../runtime/files/district-file.ts';
import type { KeyOptions } from '../../runtime/keys/keyring.ts';
import { requestPriority } from '../../runtime/operator/transit-priority.ts';
import { newStoreId } from '../../runtime/store/level-store.ts';
import { DocumentedCommand, NOT_DONE } from '../options/documented-command.ts';
import { districtArgument, operatorOptions, shortDuration } from '../options/options.ts';
import { withDistrict } from '../options/reach-district.ts';
import { printResult } from '../output/result.ts';

const FOR_S = 45;

interface Options extends KeyOptions, Partial<NatsOptions> {
  readonly for: number;
  readonly interface: string;
  readonly json?: true;
}

export const priorityCommand: DocumentedCommand = new DocumentedCommand('priority')
  .argument('<intersection>', 'intersection')
  .argument('<group>', 'signal group of the vehicle')
  .addArgument(districtArgument())
  .option('--for <seconds>', 'how long the vehicle may be on its way', shortDuration, FOR_S)
  .addOptions(operatorOptions())
  .document({
    notes: [
      'A green for GROUP lasts up to 10 s longer if it would end too early. Conflicting greens end sooner, but keep half of what they have beyond their minimum. No stage is left out and the offset of the plan is kept: the others have their time back within a cycle or two.',
      'The call has no effect where somebody is preempting. Where several nodes serve the intersection, it counts from the end of what is granted already, about twenty seconds ahead.',
    ],
    examples: [
      {
        does: 'Favour a bus that comes from the west at a5',
        run: 'greenwave priority a5 W-sr',
        prints: `a5 W-sr: agreed as entry 54 after 12 ms, green from 14.8 s on, or longer`,
      },
    ],
    exits: { 0: 'the green came', 1: 'no green came while the call stood', 2: NOT_DONE },
  })
  .action(async (intersection: string, group: string, file: string, options: Options) => {
    const call = { id: `transit-${newStoreId()}`, intersection, group, forS: options.for };
    const result = await withDistrict(readDistrict(file), options, (observer) =>
      requestPriority(observer, call),
    );
    const { index, commitMs, greenMs } = result;
    const what =
      greenMs === null
        ? `no green within ${options.for} s`
        : `green from ${duration(greenMs)} on, or longer`;
    const text = `${intersection} ${group}: agreed as entry ${index} after ${duration(commitMs)}, ${what}`;
    printResult({ ...call, ...result }, options, () => text);
    process.exit(greenMs === null ? 1 : 0);
  });
