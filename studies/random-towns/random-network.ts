/** Generates random street networks with SUMO's `netgenerate`. */
import { execFile } from 'node:child_process';
import { basename, dirname } from 'node:path';
import { promisify } from 'node:util';
import { SumoError } from '../../formats/sumo/io/error.ts';
import { findSumo } from '../../formats/sumo/io/executables.ts';
import type { Random } from '../../simulation/district/random.ts';

/**
 * A `mixed` network is a grid or an irregular one, with or without crossings. In a `joined` network,
 * each traffic light controls two nearby junctions with crossings.
 */
export type NetworkKind = 'mixed' | 'joined';

/** SUMO's default limit for sidewalks is 13.89 m/s, just below the speed of these streets. */
const CROSSING_OPTIONS = [
  '--sidewalks.guess',
  '--sidewalks.guess.max-speed=14',
  '--crossings.guess',
  // Otherwise SUMO refuses the baseline programs at some junctions.
  '--tls.ignore-internal-junction-jam',
];

/** Writes a random network to `file`. Rejects with `SumoError`. */
export const generateNetwork = async (
  file: string,
  kind: NetworkKind,
  rng: Random,
): Promise<void> => {
  const options = [
    ...(kind === 'joined' ? sampleJoinedOptions(rng) : sampleMixedOptions(rng)),
    '--default.speed=13.9',
    `--tls.cycle.time=${rng.pick([60, 90, 120])}`,
    '--no-turnarounds',
    `--seed=${rng.below(1e6)}`,
    '--xml-validation=never',
  ];
  const program = findSumo('netgenerate', process.env);
  try {
    await promisify(execFile)(program, [...options, '--output-file', basename(file)], {
      cwd: dirname(file),
    });
  } catch (error) {
    throw new SumoError(`netgenerate failed:\n${(error as { stderr?: string }).stderr?.trim()}`);
  }
};

const sampleMixedOptions = (rng: Random): string[] => {
  const lengthM = Math.round(rng.between(120, 300));
  const shape = rng.chance(0.5)
    ? [
        '--grid',
        '--grid.length',
        `${lengthM}`,
        '--grid.attach-length',
        '250',
        '--grid.x-number',
        `${2 + rng.below(3)}`,
        '--grid.y-number',
        `${2 + rng.below(2)}`,
        '--default-junction-type',
        'traffic_light',
      ]
    : [
        '--rand',
        '--rand.iterations',
        `${12 + rng.below(15)}`,
        '--rand.min-angle',
        '50',
        '--rand.min-distance',
        `${lengthM}`,
        '--rand.max-distance',
        `${lengthM + 150}`,
        '--tls.guess',
        '--tls.guess.threshold',
        '50',
      ];
  return [
    ...shape,
    `--default.lanenumber=${1 + rng.below(3)}`,
    ...(rng.chance(0.4) ? ['--random-lanenumber'] : []),
    ...(rng.chance(0.5) ? ['--turn-lanes', '1', '--turn-lanes.length', '50'] : []),
    ...(rng.chance(0.3) ? CROSSING_OPTIONS : []),
    `--tls.layout=${rng.pick(['opposites', 'incoming'])}`,
  ];
};

/** Two close parallel streets, crossed by four others. */
const sampleJoinedOptions = (rng: Random): string[] => [
  '--grid',
  '--grid.x-number=2',
  '--grid.y-number=4',
  `--grid.x-length=${Math.round(rng.between(45, 75))}`,
  `--grid.y-length=${Math.round(rng.between(150, 300))}`,
  '--grid.attach-length=250',
  '--tls.set=A0,A1,A2,A3,B0,B1,B2,B3',
  '--tls.join',
  '--tls.join-dist=80',
  '--tls.allred.time=2',
  `--default.lanenumber=${1 + rng.below(2)}`,
  ...CROSSING_OPTIONS,
];
