/**
 * `greenwave preempt`: gives green to an emergency vehicle, at one intersection or along a route.
 * The district agrees on the call through its log, or `--local` sets the cabinet's own input, which
 * needs no agreement.
 */
import { callOf, type Leg, type Stop } from '../../protocol/cluster/route.ts';
import { isShared } from '../../protocol/district/queries.ts';
import type { District } from '../../protocol/district/whole-district.ts';
import { duration } from '../../runtime/durations.ts';
import { readDistrict, shippedDistrict } from '../../runtime/files/district-file.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import type { KeyOptions } from '../../runtime/keys/keyring.ts';
import { setCabinetInput } from '../../runtime/operator/cabinet-input.ts';
import { agreedLegs, readRoute } from '../../runtime/operator/command-targets.ts';
import {
  callText,
  followCalls,
  GREEN_MS_MAX,
  greenText,
} from '../../runtime/operator/follow-preemption.ts';
import type { Access, Joining } from '../../runtime/operator/observer.ts';
import { DocumentedCommand, NOT_DONE } from '../options/documented-command.ts';
import type { NatsOptions } from '../options/nats-options.ts';
import { operatorOptions, shortDuration } from '../options/options.ts';
import { withDistrict } from '../options/reach-district.ts';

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
    if (options.local) process.exitCode = await local(district, route, options);
    else {
      process.exitCode = await withDistrict(district, options, (observer) =>
        agreed(observer, route, options),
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

const print = (text: string): void => {
  process.stdout.write(`${text}\n`);
};

/** Sets the inputs of the cabinets on this host. */
const local = async (
  district: District,
  route: readonly Stop[],
  options: Options,
): Promise<number> => {
  const active = options.clear !== true;
  const all = await Promise.all(
    route.map(async (stop) => {
      const input = { ...stop, input: 'preempt' as const, active, forMs: options.for * 1000 };
      const isDone = (lamps: Record<string, string>) => !active || lamps[stop.group] === 'green';
      const greenMs = await setCabinetInput({ district, input, isDone, limitMs: GREEN_MS_MAX });
      return { ...stop, greenMs };
    }),
  );
  if (options.json) print(JSON.stringify({ local: true, cleared: !active, calls: all }));
  for (const { intersection, group, greenMs } of options.json ? [] : all) {
    const what = active ? greenText(greenMs) : 'the input is taken back';
    print(`${intersection} ${group}: ${what}${howText(district, intersection)}`);
  }
  return all.every(({ greenMs }) => greenMs !== null) ? 0 : 1;
};

/** At a shared intersection other nodes must give way, which needs their agreement. */
const howText = ({ intersections }: District, intersection: string): string => {
  const found = intersections.find(({ id }) => id === intersection);
  return found && isShared(found) ? ', asked of the district: several nodes serve it' : '';
};

/** Commits calls along a route, and does not wait for the lamps. */
export const preempted = (
  district: District,
  joining: Joining,
  { route, forS }: { route: readonly Stop[]; forS: number },
): Promise<void> =>
  withDistrict(district, joining, async (observer) => {
    const legs = agreedLegs(observer.state(), route, forS);
    await Promise.all(legs.map((leg) => observer.commit(callOf(leg))));
  });

const agreed = async (
  observer: Access,
  route: readonly Stop[],
  options: Options,
): Promise<number> => {
  const legs = agreedLegs(observer.state(), route, options.for);
  if (options.clear) return clear(observer, legs, options);
  const calls = await followCalls(observer, legs);
  if (options.json) print(JSON.stringify({ local: false, cleared: false, calls }));
  for (const call of options.json ? [] : calls) print(callText(call));
  return calls.every(({ greenMs }) => greenMs !== null) ? 0 : 1;
};

const clear = async (
  observer: Access,
  legs: readonly Leg[],
  { json }: Options,
): Promise<number> => {
  const cleared = [];
  for (const { intersection, group, id } of legs) {
    const { index, ms } = await observer.commit({ kind: 'preempt.clear', id });
    cleared.push({ intersection, group, id, index, commitMs: ms });
  }
  if (json) print(JSON.stringify({ local: false, cleared: true, calls: cleared }));
  for (const { intersection, group, index, commitMs } of json ? [] : cleared) {
    print(`${intersection} ${group}: cleared as entry ${index} after ${duration(commitMs)}`);
  }
  return 0;
};
