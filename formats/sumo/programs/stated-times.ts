/**
 * Safety times for which a SUMO program has no attribute. The export writes them as `<param>`
 * elements, which SUMO ignores, so that the import and a retiming need not guess them.
 */

/** A pedestrian crossing that the controller serves, but that the network does not have. */
export interface StatedCrossing {
  readonly id: string;
  readonly walkS: number;
  readonly clearanceS: number;
  /** The indices of the phases in which it runs, and the time that they need together. */
  readonly phases: readonly number[];
  readonly neededS: number;
  /** The part of that time that precedes the walk, such as a red clearance. */
  readonly delayS?: number;
  /** True if it runs only after a call, as from a push button. */
  readonly isOnCall?: true;
  /** The pedestrians that a study simulates. */
  readonly pedestriansPerHour?: number;
}

export interface StatedTimes {
  /** The minimum green or walk of each link index. 0 means not stated. */
  readonly minGreensS?: readonly number[];
  /** For each ending link index, the intergreen to each starting one. */
  readonly intergreensS?: Readonly<Record<number, readonly number[]>>;
  readonly crossings?: readonly StatedCrossing[];
  /** The crossings that `minGreensS` cannot protect. The import derives them; no file has them. */
  readonly uncovered?: readonly StatedCrossing[];
}

const STATED_PREFIX = 'greenwave.';

/**
 * True if a parameter is meant to state a time, even if its key is misspelt. Like SUMO, the import
 * ignores any other parameter, and would thus drop a crossing in silence.
 */
export const isStatedTimeKey = (key: string): boolean =>
  /^\s*greenwave\.|crossingOnCall:/i.test(key);

export const formatStatedTimes = (stated: StatedTimes = {}): [key: string, value: string][] => {
  const { minGreensS, intergreensS = {}, crossings = [] } = stated;
  return [
    ...(minGreensS ? [['minGreens', minGreensS.join(' ')]] : []),
    ...Object.entries(intergreensS).map(([link, row]) => [`intergreens:${link}`, row.join(' ')]),
    ...crossings.map(({ id, walkS, clearanceS, neededS, delayS, phases, isOnCall }) => [
      `${isOnCall ? 'crossingOnCall' : 'crossing'}:${phases.join(',')}:${id}`,
      `${walkS} ${clearanceS} ${neededS}${delayS ? ` ${delayS}` : ''}`,
    ]),
    ...crossings.flatMap(({ id, pedestriansPerHour }) =>
      pedestriansPerHour ? [[`pedestrians:${id}`, `${pedestriansPerHour}`]] : [],
    ),
  ].map(([key, value = '']) => [`${STATED_PREFIX}${key}`, value]);
};

const SECONDS_MAX = 660;

/** Adds one parameter, whose key may have any letter case. Calls `fail` if it is malformed. */
export const addStatedTime = (
  stated: StatedTimes | undefined,
  { key, value }: { readonly key: string; readonly value: string },
  fail: (message: string) => never,
): StatedTimes => {
  const [, name = ''] = /^\s*greenwave\.(.*)$/is.exec(key) ?? [];
  const [, used] = /^pedestrians:(.+)$/i.exec(name) ?? [];
  if (used) {
    const { crossings = [] } = stated ?? {};
    const index = crossings.findIndex(({ id }) => id === used);
    const crossing =
      crossings[index] ?? fail(`${key} must follow the parameter of crossing ${used}`);
    const pedestriansPerHour = Number.parseFloat(value) >= 0 ? Number(value) : Number.NaN;
    if (!Number.isFinite(pedestriansPerHour))
      fail(`${key} must be a number of pedestrians per hour`);
    return { ...stated, crossings: crossings.with(index, { ...crossing, pedestriansPerHour }) };
  }
  const timesS = value.trim().split(/\s+/).map(Number);
  if (value.trim() === '' || !timesS.every((s) => s >= 0 && s <= SECONDS_MAX))
    fail(`${key} must list times of 0 to ${SECONDS_MAX} s, separated by spaces`);
  if (/^minGreens$/i.test(name)) return { ...stated, minGreensS: timesS };
  const [, link] = /^intergreens:(\d+)$/i.exec(name) ?? [];
  if (link) return { ...stated, intergreensS: { ...stated?.intergreensS, [Number(link)]: timesS } };
  const [, onCall, phases, id] = /^crossing(OnCall)?:(\d+(?:, *\d+)*):(.+)$/i.exec(name) ?? [];
  if (!phases || !id)
    return fail(
      `${key} is unknown; use minGreens, intergreens:LINK, crossing:PHASES:NAME, crossingOnCall:PHASES:NAME or pedestrians:NAME after “${STATED_PREFIX}”`,
    );
  if (timesS.length < 2) fail(`${key} must list the walk and the pedestrian clearance`);
  const [walkS = 0, clearanceS = 0, neededS = walkS + clearanceS, delayS] = timesS;
  const crossing = {
    id,
    walkS,
    clearanceS,
    neededS,
    ...(delayS && { delayS }),
    ...(onCall && { isOnCall: true as const }),
    phases: phases.split(',').map(Number),
  };
  return { ...stated, crossings: [...(stated?.crossings ?? []), crossing] };
};
