/**
 * `greenwave preempt`: gives green to an emergency vehicle, at one intersection or along a route.
 * The district agrees on the call through its log, or `--local` sets the cabinet's own input, which
 * needs no agreement.
 */

import type { NatsOptions } from '../../integrations/nats/client/connection.ts';
import type { Stop } from '../../protocol/cluster/route.ts';
import type { District } from '../../protocol/district/whole-district.ts';
import { readDistrict, shippedDistrict } from '../../runtime/files/district-file.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import type { KeyOptions } from '../../runtime/keys/keyring.ts';
import { agreedLegs, readRoute } from '../../runtime/operator/command-targets.ts';
import type { DistrictClient } from '../../runtime/operator/district-client.ts';
import { followCalls } from '../../runtime/operator/follow-preemption.ts';
import { clearCalls, preemptLocally } from '../../runtime/operator/preemption.ts';
import { DocumentedCommand, NOT_DONE } from '../options/documented-command.ts';
import { operatorOptions, shortDuration } from '../options/options.ts';
import { withDistrict } from '../options/reach-district.ts';
import { callText, clearedCallText, localCallText } from '../output/preemption-text.ts';
import { printResult } from '../output/result.ts';

const FOR_S = 60;

interface Options extends KeyOptions, Partial<NatsOptions> {
  readonly for: number;
  readonly route?: string;
  readonly clear?: true;
  readonly local?: true;
  readonly interface: string;
  readonly json?: true;
}

export const preemptCommand: DocumentedCommand = new DocumentedCommand('preempt')
  .usage(
    '[options] <intersection> <group> [district]\n       greenwave preempt [options] --route <stops> [district]',
  )
  .argument(
    '[words...]',
    'intersection and signal group (not with --route), then the district file',
  )
  .option('--for <seconds>', 'the longest time, if nobody clears the call', shortDuration, FOR_S)
  .option('--route <stops>', 'INTERSECTION:GROUP,INTERSECTION:GROUP,… in the order of travel')
  .option('--clear', 'end the call')
  .option('--local', 'use the input of the cabinet on this host; this works without a district')
  .addOptions(operatorOptions())
  .document({
    notes: [
      'The lamps change safely: every green keeps its minimum, amber and clearance. Then a stage with GROUP is green until the call is cleared or its time is over. A second call for the same place replaces the first. The command ends when the lamps are green; the call stays.',
      'With `--route` each intersection is called as early as its change may need before the vehicle arrives, by the lengths and speeds of the links in the district file. Where no link is known it is called at once.',
      'With `--local` nobody has to agree. The input of a cabinet goes before every call of the district, and works when its node is cut off.',
      'Where several nodes serve an intersection, the command shows when each knew of the call, gave way and was green. If a node that holds a conflicting green does not answer, its right of way has to run out, which takes up to half a minute. There `--local` is best effort: the node has to propose the call to the district, which needs a leader and a majority. Such a call goes before those that no cabinet made.',
    ],
    examples: [
      {
        does: 'Green for a fire engine that comes from the west at a3',
        run: 'greenwave preempt a3 W-sr',
        prints: `a3 W-sr: agreed as entry 45 after 12 ms, green after 4.7 s`,
      },
      {
        does: 'End the call',
        run: 'greenwave preempt a3 W-sr --clear',
        prints: `a3 W-sr: cleared as entry 46 after 12 ms`,
      },
      {
        does: 'Green along a route',
        run: 'greenwave preempt --route a1:W-s,a2:W-sr,a3:W-sr',
        prints: `a1 W-s: agreed as entry 47 after 12 ms, green after 4.7 s
a2 W-sr: agreed as entry 48 after 13 ms, …
a3 W-sr: agreed as entry 49 after 13 ms, to begin after 19.2 s, green after 26.3 s`,
      },
    ],
    exits: {
      0: 'the lamps are green, or the call is cleared',
      1: 'no green came in time',
      2: NOT_DONE,
    },
  })
  .action(async (words: string[], options: Options) => {
    const { route, file } = readWords(words, options);
    if (options.local && options.nats !== undefined) {
      throw new OperatorError('--local uses the cabinet on this host: leave out --nats');
    }
    const district = readDistrict(file);
    if (options.local) process.exitCode = await runLocal(district, route, options);
    else {
      process.exitCode = await withDistrict(district, options, (observer) =>
        runInDistrict(observer, route, options),
      );
    }
    process.exit();
  });

const readWords = (words: readonly string[], { route }: Options) => {
  if (route !== undefined) {
    if (words.length > 1) {
      const needless = words.slice(0, 2).join(' ');
      throw new OperatorError(
        `--route already names intersections and groups: leave out "${needless}"`,
      );
    }
    return { route: readRoute(route), file: words[0] ?? shippedDistrict };
  }
  const [intersection, group, file = shippedDistrict, ...more] = words;
  if (intersection === undefined || group === undefined || more.length > 0) {
    throw new OperatorError('name an intersection and a group, and the district file if need be');
  }
  return { route: [{ intersection, group }], file };
};

/** Uses the cabinets on this host, prints the result and returns the exit code. */
const runLocal = async (
  district: District,
  route: readonly Stop[],
  options: Options,
): Promise<number> => {
  const active = options.clear !== true;
  const calls = await preemptLocally(district, route, { active, forMs: options.for * 1000 });
  printResult({ local: true, cleared: !active, calls }, options, () =>
    calls.map((call) => localCallText(call, { district, active })).join('\n'),
  );
  return calls.every(({ greenMs }) => greenMs !== null) ? 0 : 1;
};

/** Uses the district's log, prints the result and returns the exit code. */
const runInDistrict = async (
  observer: DistrictClient,
  route: readonly Stop[],
  options: Options,
): Promise<number> => {
  const legs = agreedLegs(observer.state(), route, options.for);
  if (options.clear) {
    const calls = await clearCalls(observer, legs);
    printResult({ local: false, cleared: true, calls }, options, () =>
      calls.map(clearedCallText).join('\n'),
    );
    return 0;
  }
  const calls = await followCalls(observer, legs);
  printResult({ local: false, cleared: false, calls }, options, () =>
    calls.map(callText).join('\n'),
  );
  return calls.every(({ greenMs }) => greenMs !== null) ? 0 : 1;
};
