/**
 * The runs of the traffic tables. All of them together must stay within about six processor hours,
 * so that each release measures them again.
 */

import type { StudyOptions } from '../../../studies/comparison/study-run.ts';
import type { Control } from './measure-run.ts';
import {
  CORRIDORS,
  GENERATED_MAPS,
  JUDGED_NETWORKS,
  MAPS,
  type Network,
  PRETIMED_CORRIDORS,
  PUBLIC_NETWORKS,
  selectVariantStreets,
} from './networks.ts';
import type { RunFigure } from './run-figures.ts';
import { PRETIMED_DEMAND_S } from './scenarios.ts';

export interface Table {
  readonly networks: readonly Network[];
  /** The first is the main baseline, and the last is compared with it. Tables share the runs of equal controls. */
  readonly controls: Readonly<Record<string, Control>>;
  readonly seedCount: number;
  readonly figures: readonly RunFigure[];
}

const withLoops = (options: StudyOptions): Control => ({
  options: { sensing: 'loops', fromNetwork: true, ...options },
});

/** Without options, this is the run of a plain `greenwave drive`. */
const asInstalled = (options: StudyOptions = {}): Control => ({ options });

const EXISTING: Control = { options: { control: 'filed' } };
const SECOND_HALF = { warmUpS: PRETIMED_DEMAND_S / 2 };

export const STUDY_TABLES = {
  failures: {
    // The corridor with the most nodes, and an overloaded one.
    networks: CORRIDORS.filter(({ name }) => ['university-25', 'kyrene-180'].includes(name)),
    controls: {
      None: asInstalled(),
      'The leader dies and restarts': asInstalled({ killNodes: ['leader@600'] }),
      'A node stays dead': asInstalled({ killNodes: ['n2@600..'] }),
      'All links stay cut': asInstalled({ cutLinks: ['all@600..'] }),
    },
    seedCount: 5,
    figures: ['delayS', 'endToEndStops', 'leaderlessS', 'flashingS', 'teleports'],
  },
  networks: {
    networks: PUBLIC_NETWORKS,
    controls: {
      Existing: EXISTING,
      'sumo-actuated': withLoops({ control: 'sumo-actuated' }),
      Adaptive: withLoops({ control: 'adaptive' }),
    },
    seedCount: 3,
    figures: ['delayS', 'stops', 'collisions', 'teleports'],
  },
  maps: {
    networks: [...MAPS, ...GENERATED_MAPS],
    controls: {
      Existing: { options: { control: 'filed' } },
      Adaptive: { options: { control: 'adaptive' } },
    },
    seedCount: 3,
    figures: ['delayS', 'teleports', 'keptLights'],
  },
  'automatic-retiming': {
    networks: PRETIMED_CORRIDORS,
    controls: {
      Unchanged: withLoops({ ...SECOND_HALF, control: 'filed' }),
      Leader: withLoops({ ...SECOND_HALF, control: 'coordinated' }),
    },
    seedCount: 5,
    figures: ['delayS', 'sideDelayS', 'longestRedS', 'teleports'],
  },
} satisfies Record<string, Table>;

/** The warm-up gives the leader 15 minutes of counts. Fewer than about ten cycles would not average out. */
export const JUDGED_PERIOD = { warmUpS: 900, endS: 2100 };

export const JUDGED_RISKS = [
  'strandedTurns',
  'caughtChanges',
  'signalCollisions',
  'dilemmaDrivers',
] as const;

export const JUDGED_FIGURES = ['delayS', 'stops', ...JUDGED_RISKS] as const;

/** Both sides have the candidate's demand. */
export const pairWithExisting = (
  { options, ...variant }: Control,
  period = JUDGED_PERIOD,
): Table['controls'] => {
  const { isRetimed: _, ...demand } = variant;
  return {
    Existing: { ...demand, options: { ...EXISTING.options, ...period } },
    [variant.isRetimed ? 'Retimed' : 'Adaptive']: {
      ...variant,
      options: { ...options, ...period },
    },
  };
};

const defineStreetTable = (candidate: Control, networks = JUDGED_NETWORKS): Table => ({
  networks,
  controls: pairWithExisting(candidate),
  seedCount: 5,
  figures: [...JUDGED_FIGURES, 'teleports'],
});

/** Each compares one control with the existing timing. The variants include the tuning street that lost most in 0.11.0. */
export const STREET_TABLES = {
  'streets-zones': defineStreetTable(asInstalled()),
  'streets-loops': defineStreetTable(
    asInstalled({ sensing: 'existing+advance' }),
    selectVariantStreets(69),
  ),
  'streets-off-peak': defineStreetTable(
    { ...asInstalled(), demandPercent: 60 },
    selectVariantStreets(105),
  ),
  'streets-retimed': defineStreetTable({ ...EXISTING, isRetimed: true }),
};

export type StreetTableName = keyof typeof STREET_TABLES;

export const STREET_TABLE_NAMES = Object.keys(STREET_TABLES) as StreetTableName[];

export const SIMULATED_TABLES = { ...STUDY_TABLES, ...STREET_TABLES };

/** This table runs no nodes. `synchro-retiming.ts` measures it. */
export const SYNCHRO_TABLE = 'synchro-retiming';

export type TableName = keyof typeof SIMULATED_TABLES | typeof SYNCHRO_TABLE;
