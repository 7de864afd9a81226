/**
 * The optional displays and timing rules that a lamp driver can support. A node runs only with a
 * driver that announces every feature that its intersection uses. A driver that announces nothing
 * supports none, so an intersection without these fields runs with any driver.
 */
import type { Group, Intersection } from '../district/district.ts';

/** The features that a driver can announce (`docs/connect/lamps.md`, `cabinet/README.md`). */
export const DRIVER_FEATURES = [
  'intergreens',
  'minRed',
  'flashingGreen',
  'noYellowTrap',
  'leadingInterval',
  'flashingDontWalk',
  'steadyRed',
  'flashingYellowArrow',
  'fiveSection',
  'permissiveAmber',
  'flashSequence',
  'faultDisplay',
  'latchDisplay',
  'yieldingFlash',
] as const;
/** An optional display or timing rule of a lamp driver. */
export type DriverFeature = (typeof DRIVER_FEATURES)[number];

/**
 * The optional commands that a lamp driver announces with its features: `flash` for `lamps.flash`,
 * `fallback` for `lamps.fallback`, `reload` if `lamps.load` can read the district file again,
 * `handover` for `lamps.schedule` and the fields `bridge`, `resumes` and `continues`, and `keys` for
 * `lamps.keys`.
 */
export const DRIVER_COMMANDS = ['flash', 'reload', 'fallback', 'handover', 'keys'] as const;

/** A driver announces this with its features if it switches real lamps. */
export const REAL_LAMPS = 'realLamps';
/** A driver of real lamps adds this if a node has commanded them before, also in an earlier run. */
export const HAS_RUN = 'hasRun';
/** It adds this if it keeps a copy of its node's `lamps.storeVersion`. */
export const STORE_VERSION = 'storeVersion';
/** It adds this instead of both while it has not read its stored state. It disconnects its nodes once it has. */
export const UNREAD = 'unread';

/** Returns what a driver's features say about its lamps, or undefined if it does not know yet. */
export const identifyLamps = (features: readonly string[] = []) =>
  features.includes(UNREAD)
    ? undefined
    : { isReal: features.includes(REAL_LAMPS), hasRun: features.includes(HAS_RUN) };

/** Explains that a driver cannot carry out a flash or dark override. */
export const describeOldDriver = (intersection: string): string =>
  `the lamp driver of ${intersection} is too old to flash or go dark on command; upgrade it`;

const byAnyGroup =
  (isUsed: (group: Group) => boolean) =>
  ({ groups }: Intersection): boolean =>
    groups.some(isUsed);

const IS_USED: Record<DriverFeature, (intersection: Intersection) => boolean> = {
  intergreens: ({ intergreensS = {} }) =>
    Object.values(intergreensS).some((row) => Object.keys(row).length > 0),
  flashSequence: ({ flashSequence }) => flashSequence !== undefined,
  faultDisplay: byAnyGroup(({ faultDisplay }) => faultDisplay !== undefined),
  latchDisplay: byAnyGroup(({ latchDisplay }) => latchDisplay !== undefined),
  yieldingFlash: ({ groups, yields, flashYields }) => {
    const isAmber = (id: string) => groups.some((one) => one.id === id && one.flash === 'amber');
    return flashYields !== undefined || yields.some((pair) => pair.every(isAmber));
  },
  minRed: byAnyGroup(({ minRedS }) => minRedS !== undefined),
  flashingGreen: byAnyGroup(({ flashingGreenS }) => flashingGreenS !== undefined),
  noYellowTrap: ({ opposing = [], yellowTraps = [] }) =>
    opposing.some(([a, b]) => !yellowTraps.some(([x, y]) => x === a && y === b)),
  leadingInterval: byAnyGroup(({ leadingIntervalS }) => leadingIntervalS !== undefined),
  flashingDontWalk: byAnyGroup(({ head }) => head === 'flashingDontWalk'),
  fiveSection: byAnyGroup(({ head }) => head === 'fiveSection'),
  permissiveAmber: byAnyGroup(({ permissiveAmberS }) => permissiveAmberS !== undefined),
  steadyRed: byAnyGroup(({ head }) => head === 'steadyRed'),
  flashingYellowArrow: byAnyGroup(({ head }) => head === 'flashingYellowArrow'),
};

/** Returns the features that the lamp driver of an intersection must support. */
export const findNeededFeatures = (intersection: Intersection): DriverFeature[] =>
  DRIVER_FEATURES.filter((feature) => IS_USED[feature](intersection));

/** Returns a message for the operator if the driver lacks a needed feature. */
export const describeMissingFeatures = (
  intersection: string,
  needed: readonly string[],
  supported: readonly string[] = [],
): string | undefined => {
  const missing = needed.filter((feature) => !supported.includes(feature));
  if (missing.length === 0) return undefined;
  return (
    `the lamp driver of ${intersection} does not support ${missing.join(', ')}, which the ` +
    'district file uses; upgrade the driver, or see "Driver features" in docs/connect/lamps.md'
  );
};
