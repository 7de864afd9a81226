/**
 * The displays that each country uses for flash, faults and a latch, and its sequences into and out
 * of them. `docs/operate/flash.md` lists the sources and the departures from them.
 */
import type { Group, Intersection } from '../../protocol/district/district.ts';
import type { Display, DisplayField } from '../../protocol/district/flash-displays.ts';

/**
 * The place of a signal group while the signals are out of service. `main` is the main road's
 * through traffic, if its directions may run together. `other` is any other vehicle signal that is
 * not on the side road: a protected turn, an end of a shuttle, or a road of unknown rank.
 */
export type FlashRole = 'main' | 'side' | 'other' | 'crossing';

type Pattern = Readonly<Record<FlashRole, Display>>;

export interface NationalFlash {
  readonly ordered: Pattern;
  readonly fault: Pattern;
  readonly sequence: NonNullable<Intersection['flashSequence']>;
  /** The rules in words, for the reviewer of a file. */
  readonly summary: string;
}

const ENTRY_RED_S = 2;
const DARK: Pattern = { main: 'dark', side: 'dark', other: 'dark', crossing: 'dark' };
const RED: Pattern = { main: 'red', side: 'red', other: 'red', crossing: 'dark' };
const SIDE_AMBER: Pattern = { ...DARK, side: 'amber' };

export const UNITED_STATES_FLASH: NationalFlash = {
  ordered: { ...RED, main: 'amber' },
  fault: RED,
  sequence: { entryRedS: ENTRY_RED_S, exitAmberS: 3, exitRedS: 6 },
  summary:
    'On an order, the main road flashes amber if its directions may run together. Other vehicle ' +
    'signals, and all during a fault, flash red. Pedestrian heads are dark. Flashing amber ends ' +
    'with steady amber and all-red (MUTCD 2023, 4G.03, 4G.04 and 4I.06).',
};

export const UNITED_KINGDOM_FLASH: NationalFlash = {
  ordered: DARK,
  fault: DARK,
  sequence: { entryRedS: ENTRY_RED_S, exitAmberS: 3, exitRedS: 5, startUpFlashS: 7 },
  summary:
    'Signals do not flash: they are off on an order and during a fault. They start with 7 s of ' +
    'dark, 3 s of amber and all-red. Check the all-red (starting intergreen) for the site.',
};

export const GERMANY_FLASH: NationalFlash = {
  ordered: SIDE_AMBER,
  fault: SIDE_AMBER,
  sequence: { entryRedS: ENTRY_RED_S, exitAmberS: 5, exitRedS: 5, startUpFlashS: 5 },
  summary:
    'On an order and during a fault, the side road flashes amber and all other signals are dark. ' +
    'This must match the priority signs. The times are assumed; check them against RiLSA.',
};

/** Returns the display fields of a signal group. */
export const chooseDisplays = (
  { ordered, fault }: NationalFlash,
  role: FlashRole,
): Required<Pick<Group, DisplayField>> => ({
  flash: ordered[role],
  faultDisplay: fault[role],
  latchDisplay: fault[role],
});

/** Adds the displays and sequences to an intersection whose main road is unknown. */
export const addFlashFields = <T extends Pick<Intersection, 'groups'>>(
  national: NationalFlash,
  intersection: T,
): T => ({
  ...intersection,
  groups: intersection.groups.map((group) => ({
    ...group,
    ...chooseDisplays(national, group.kind === 'pedestrian' ? 'crossing' : 'other'),
  })),
  flashSequence: { ...national.sequence },
});
