/**
 * The networks of the traffic tables. A held-out network was listed before the tuning that it judges,
 * and is run only for the published tables.
 */
import { FAMILIES, type FamilyName } from './random-corridor.ts';

interface Named {
  readonly name: string;
  /** The name in a table, if it is another. */
  readonly title?: string;
  readonly isHeldOut?: true;
}

/** Signals of a Synchro file. A corridor has actuated controllers, and a pretimed one fixed times. */
export interface Corridor extends Named {
  readonly kind: 'corridor' | 'pretimed corridor';
  /** The UTDF file, relative to `GREENWAVE_TEST_DATA`. */
  readonly file: string;
  /** The `INTID` of each controller, in their order along the street. */
  readonly signals: readonly number[];
  /** The names of the main street's approaches, if a table shows the side streets. */
  readonly mainApproaches?: readonly string[];
  /** Omits the pedestrians of the file. */
  readonly pedestrians?: false;
}

/** A SUMO scenario in `scenarios` or `maps` of `GREENWAVE_TEST_DATA`, or a generated one. */
interface Scenario extends Named {
  readonly kind: 'public network' | 'map' | 'generated map';
}

/** Each seed of a run gets another corridor of the family, so a result holds for the whole family. */
export interface CorridorFamily extends Named {
  readonly kind: 'corridor family';
  readonly name: FamilyName;
}

export type Network = Corridor | CorridorFamily | Scenario;

const TEMPE = 'field/tempe/UTDF.csv';
const OTHER_FILES = 'field/capacity/utdf';
const HELD_OUT = { isHeldOut: true } as const;
const EAST_WEST = { kind: 'pretimed corridor', mainApproaches: ['E', 'W'] } as const;

/** The street's first word and its first signal tell the corridors apart. */
const defineCorridor = (
  title: string,
  signals: readonly number[],
  options: Partial<Corridor> = {},
): Corridor => ({
  kind: 'corridor',
  name: [title.split(' ')[0]?.toLowerCase(), signals[0], options.kind && 'pretimed']
    .filter(Boolean)
    .join('-'),
  title,
  file: TEMPE,
  signals,
  ...options,
});

/** These streets served to tune both adaptive control and `retime`. */
const TUNING_STREETS = [
  defineCorridor('Southern Avenue', [127, 128, 129]),
  defineCorridor('Broadway Road', [94, 96, 97]),
  defineCorridor('Elliot Road', [213, 215, 216, 219]),
  defineCorridor('University Drive', [25, 38, 39, 40, 41]),
  defineCorridor('Priest Drive', [105, 109, 104]),
  defineCorridor('Baseline Road', [159, 160, 162]),
  defineCorridor('Rural Road', [147, 150, 165]),
  defineCorridor('Warner Road', [229, 231, 232]),
  defineCorridor('Scottsdale Road', [17, 18, 224]),
  defineCorridor('McClintock Drive', [99, 114, 115]),
  defineCorridor('Kyrene Road', [180, 196, 208]),
  defineCorridor('Curry Road', [8, 9, 10]),
  defineCorridor('Mill Avenue', [117, 91, 71]),
  defineCorridor('Rio Salado Parkway', [20, 37, 61]),
  defineCorridor('Guadalupe Road', [186, 188, 191]),
  defineCorridor('Baseline Road West', [152, 153, 154]),
  defineCorridor('Priest Drive North', [24, 13, 6]),
  defineCorridor('Rural Road North', [93, 82, 76]),
];

export const CORRIDORS = [
  ...TUNING_STREETS,
  defineCorridor('Warner Road', [236, 240, 244]),
  defineCorridor('Rural Road', [33, 49, 517]),
  defineCorridor('Elliot Road', [203, 204, 205], HELD_OUT),
  defineCorridor('Priest Drive', [69, 68, 86], HELD_OUT),
  defineCorridor('McClintock Drive', [51, 66, 525], HELD_OUT),
];

const selectCorridors = (...firstSignals: number[]): Corridor[] =>
  CORRIDORS.filter(({ signals: [first = 0] }) => firstSignals.includes(first));

const FAMILY_NAMES = Object.keys(FAMILIES) as FamilyName[];

/** The networks on which the leader's timing, and control within a cycle, may be tuned. */
export const SCREENED_NETWORKS = [
  ...selectCorridors(51, 69, 105, 127, 213, 236).map(({ isHeldOut: _, ...street }) => street),
  ...FAMILY_NAMES.map((name): CorridorFamily => ({ kind: 'corridor family', name })),
];

/** A held-out family begins with this corridor, so that tuning may use all earlier ones. */
export const HELD_OUT_SEED_MIN = 200;

/** These served to tune 0.11.0. Most of their signals are on slow streets, where the planner runs. */
const EARLIER_TUNING_STREETS = selectCorridors(25, 93);

/** Two adjoining blocks with counts and one cycle. Four signals are on earlier streets, and SUMO cannot actuate 517 and 522. */
export const GRID = defineCorridor('Grid at Rural Road', [49, 50, 521, 522, 64, 63, 76, 517, 33]);

/**
 * These have never served for tuning. All but the first were chosen from the file alone: busy
 * triples of consecutive signals with counts and a common cycle that no table had, at 35 to 45 mph.
 */
const UNTUNED_STREETS = [
  ...selectCorridors(203),
  defineCorridor('Southern Avenue', [123, 124, 125]),
  defineCorridor('Broadway Road', [87, 88, 89]),
  defineCorridor('McClintock Drive', [12, 19, 42]),
  defineCorridor('University Drive', [43, 44, 45]),
];

/** The networks of the street tables. */
export const JUDGED_NETWORKS: readonly Network[] = [
  ...SCREENED_NETWORKS.filter(({ kind }) => kind === 'corridor'),
  ...[
    ...EARLIER_TUNING_STREETS,
    ...UNTUNED_STREETS,
    GRID,
    ...SCREENED_NETWORKS.filter(({ kind }) => kind === 'corridor family'),
  ].map((network) => ({ ...network, ...HELD_OUT })),
];

/** The streets of a table that differs from the first only in its detectors or its demand. */
export const selectVariantStreets = (tuned: number): Network[] =>
  JUDGED_NETWORKS.filter(({ name }) =>
    [...selectCorridors(tuned), ...UNTUNED_STREETS].some((one) => one.name === name),
  );

export const describeTuning = ({ name, isHeldOut }: Network): string => {
  if (!isHeldOut) return 'Yes';
  return [...EARLIER_TUNING_STREETS, GRID].some((one) => one.name === name) ? 'Earlier' : 'No';
};

/**
 * Busy streets on which only the error of the loops' estimate is judged. They were chosen by their
 * volumes, before any estimate was seen there.
 */
export const ESTIMATE_CORRIDORS = [
  defineCorridor('48th Street', [83, 84], HELD_OUT),
  defineCorridor('Guadalupe Road', [181, 183, 184], HELD_OUT),
];

export const PRETIMED_CORRIDORS = [
  defineCorridor('Elliot Road', [213, 215, 216, 219], EAST_WEST),
  defineCorridor('Broadway Road', [94, 96, 97], EAST_WEST),
  defineCorridor('Warner Road', [229, 231, 232], EAST_WEST),
];

/**
 * The streets that are held out for `retime`. They were chosen from the files alone, before any of
 * them was retimed here. Camelback Road is the only coordinated street of another city that no table
 * had. In Tempe, a candidate is three consecutive signals of one street that have counts, one node
 * each and a common cycle, and that served for no tuning of `retime`.
 * The nine busiest were taken, with no signal or street name twice.
 */
const HELD_OUT_FOR_RETIMING = [
  defineCorridor('Camelback Road', [1, 2, 3, 4], { file: 'field/camelback/UTDF.csv', ...HELD_OUT }),
  defineCorridor('Broadway Road', [80, 90, 83], HELD_OUT),
  defineCorridor('Southern Avenue', [120, 121, 122], HELD_OUT),
  defineCorridor('Elliot Road', [203, 204, 205], HELD_OUT),
  defineCorridor('Baseline Road', [166, 168, 170], HELD_OUT),
  defineCorridor('Warner Road', [236, 240, 244], HELD_OUT),
  defineCorridor('Rural Road', [33, 49, 517], HELD_OUT),
  defineCorridor('University Drive', [34, 35, 747], HELD_OUT),
  defineCorridor('Priest Drive', [69, 68, 86], HELD_OUT),
  defineCorridor('McClintock Drive', [51, 66, 525], HELD_OUT),
];

/**
 * The corridors on which SUMO judges `greenwave retime UTDF.csv`. All but the first ten served to tune
 * it. Bullhead City is not among them, because its counts cannot be reproduced under its existing timing.
 */
export const RETIMED_CORRIDORS: readonly Corridor[] = [
  ...HELD_OUT_FOR_RETIMING,
  ...TUNING_STREETS,
  defineCorridor('Ruby Road', [3, 6], { file: `${OTHER_FILES}/i19-ruby-am-120.csv` }),
  defineCorridor('Sedona', [20, 14, 9, 10, 7, 3], { file: `${OTHER_FILES}/sedona-optimized.csv` }),
];

export const PUBLIC_NETWORKS = [
  'cologne3',
  'cologne8',
  'arterial4x4',
  'pasubio',
  'acosta',
  'doerpfeld',
].map((name): Network => ({ kind: 'public network', name }));

const MAPS_WITH_PEDESTRIANS = [
  'arizona-highways',
  'kingsway-junction',
  'neukolln',
  'northgate-dual-carriageway',
  'roosevelt-cycletrack',
  'seattle-slip-lane',
  'taipei',
  'tempe-light-rail',
];
const OTHER_MAPS = [
  'bristol-sausage-links',
  'fremantle-placement',
  'i5-exit-ramp',
  'tempe-split',
  'borough-sausage-links',
];
const MAPS_ONLY_WITH_PEDESTRIANS = ['quad-intersection', 'st-georges-cycletrack'];

export const MAPS = [
  ...[...MAPS_WITH_PEDESTRIANS, ...OTHER_MAPS].map((place) => `${place}-cars`),
  ...[...MAPS_WITH_PEDESTRIANS, ...MAPS_ONLY_WITH_PEDESTRIANS].map((place) => `${place}-walk`),
].map((name): Network => ({ kind: 'map', name }));

/** The name of a generated map is its seed. */
export const GENERATED_MAPS = Array.from(
  { length: 20 },
  (_, k): Network => ({ kind: 'generated map', name: `held-out-${k + 1}`, ...HELD_OUT }),
);
