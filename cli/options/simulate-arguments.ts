/**
 * Converts the parsed options of `greenwave simulate` to simulation options, and back to command
 * lines for replays and child processes.
 */

import { readDistrict } from '../../runtime/district/files/district-file.ts';
import { quoteLocalArgument } from '../../runtime/io/local-command.ts';
import type { NodesPerIntersection } from '../../simulation/district/shared-district.ts';
import type { FaultLevel } from '../../simulation/scenarios/fault-schedule.ts';
import type { SimulateOptions } from '../../simulation/scenarios/simulate-options.ts';
import { operatorTools } from './simulated-operator-tools.ts';
import { NO_TIMING_WARNINGS, type TimingWarningOptions } from './timing-warnings.ts';

export interface SimulateArguments extends TimingWarningOptions {
  readonly seed: number;
  readonly seeds?: readonly number[];
  readonly nodes: number;
  readonly district?: string;
  readonly minutes?: number;
  readonly hours?: number;
  readonly faults: FaultLevel;
  readonly partitioned?: true;
  readonly seedPeers?: true;
  readonly orders?: true;
  readonly maintenance?: true;
  readonly city?: number;
  readonly shared?: true;
  readonly sharers?: NodesPerIntersection;
  readonly only?: readonly number[];
  readonly jobs: number;
  readonly shrink?: true;
  readonly reference?: true;
  readonly json?: true;
}

export const computeDurationMs = ({ minutes = 10, hours }: SimulateArguments): number =>
  Math.round((hours === undefined ? minutes * 60 : hours * 3600) * 1000);

export const toSimulateOptions = (seed: number, options: SimulateArguments): SimulateOptions => ({
  seed,
  nodes: options.nodes,
  ...(options.district !== undefined && { district: readDistrict(options.district) }),
  durationMs: computeDurationMs(options),
  faults: options.faults,
  ...(options.partitioned && { apart: true }),
  ...(options.seedPeers && { seedPeers: true }),
  ...(options.orders && { orders: true }),
  ...(options.maintenance && { maintenance: true, operatorTools }),
  ...((options.sharers ?? options.shared) && { shared: options.sharers ?? true }),
  ...(options.only && { only: options.only }),
  ...(options.reference && { reference: true }),
});

/** Returns the command-line arguments that set the duration of a run. */
const durationArgs = ({ minutes, hours }: SimulateArguments) =>
  hours === undefined ? ['--minutes', `${minutes ?? 10}`] : ['--hours', `${hours}`];

const districtArgs = ({ district, nodes }: SimulateArguments) =>
  district === undefined ? ['--nodes', `${nodes}`] : ['--district', district];

const modeArgs = ({
  shared,
  sharers,
  partitioned,
  seedPeers,
  orders,
  maintenance,
  reference,
}: SimulateArguments) => [
  ...(sharers ? ['--sharers', `${sharers}`] : shared ? ['--shared'] : []),
  ...(partitioned ? ['--partitioned'] : []),
  ...(seedPeers ? ['--seed-peers'] : []),
  ...(orders ? ['--orders'] : []),
  ...(maintenance ? ['--maintenance'] : []),
  ...(reference ? ['--reference'] : []),
];

export const replayCommand = (
  seed: number,
  options: SimulateArguments,
  only = options.only,
): string =>
  [
    `greenwave simulate --seed ${seed}`,
    ...districtArgs(options).map(quoteLocalArgument),
    ...durationArgs(options),
    ['--faults', options.faults, ...modeArgs(options)].join(' '),
    ...(only ? [`--only ${only.join(',') || "''"}`] : []),
  ].join(' ');

/** The arguments of a child process that runs a consecutive range of seeds. */
export const workerArguments = (seeds: readonly number[], options: SimulateArguments): string[] => {
  const range = ['--seeds', `${seeds[0]}..${seeds.at(-1)}`, ...districtArgs(options)];
  const faults = ['--faults', options.faults, ...modeArgs(options)];
  const worker = [...NO_TIMING_WARNINGS, '--jobs', '1', '--json'];
  return ['simulate', ...range, ...durationArgs(options), ...faults, ...worker];
};
