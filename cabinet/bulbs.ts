/**
 * The bulbs of a signal head, and which of them are lit in each lamp state. The caller toggles
 * flashing lamps. A pedestrian head has only two bulbs, and its `head` field selects how they show
 * the clearance interval. A flashing yellow arrow is a fourth bulb. It is typed apart from the
 * standard bulbs, so that hardware without it need not handle it.
 *
 * Switch operations are ordered so that it is safe to stop after any of them. A bulb that lets
 * traffic proceed is lit only after every green and amber that must end is off, and no head goes
 * dark in between.
 */

import type { Lamp } from '../protocol/cabinet/lamp.ts';
import type { Group } from '../protocol/district/district.ts';

/** One bulb of a signal head, identified by its colour. */
export type Bulb = 'red' | 'amber' | 'green';
/** A bulb that only some heads have: `yellowArrow` shows the permissive green of a turn. */
export type ExtraBulb = 'yellowArrow';
/** The lit bulbs, keyed by signal group id. */
export type Bulbs<Extra extends ExtraBulb = never> = Readonly<
  Record<string, readonly (Bulb | Extra)[]>
>;

type Head = Pick<Group, 'kind' | 'head'>;

/** An operation that switches one bulb on or off. */
export interface Switch<Extra extends ExtraBulb = never> {
  readonly group: string;
  readonly bulb: Bulb | Extra;
  readonly isOn: boolean;
  /**
   * True if this operation switches on an output that lets traffic proceed (green, yellow arrow
   * or red-amber). Such an operation must be skipped if an earlier operation failed.
   */
  readonly isGo: boolean;
}

/**
 * Returns the standard bulbs of a signal group's head. See also {@link allBulbsOfHead}.
 *
 * @param group - The signal group. Only its `kind` is used.
 * @returns Red and green for a pedestrian group; red, amber and green otherwise.
 */
export const bulbsOfHead = ({ kind }: Pick<Group, 'kind'>): readonly Bulb[] =>
  kind === 'pedestrian' ? ['red', 'green'] : ['red', 'amber', 'green'];

/**
 * Returns all bulbs of a signal group's head, for hardware that declares `extraBulbs`.
 *
 * @param group - The signal group. Only its `kind` and `head` are used.
 * @returns The standard bulbs, followed by `yellowArrow` for a `flashingYellowArrow` head.
 */
export const allBulbsOfHead = (group: Head): readonly (Bulb | ExtraBulb)[] =>
  group.head === 'flashingYellowArrow'
    ? [...bulbsOfHead(group), 'yellowArrow']
    : bulbsOfHead(group);

interface Display {
  readonly bulbs: readonly (Bulb | ExtraBulb)[];
  readonly isFlashing: boolean;
}

const steady = (...bulbs: Display['bulbs']): Display => ({ bulbs, isFlashing: false });
const flashing = (...bulbs: Display['bulbs']): Display => ({ bulbs, isFlashing: true });

const displayOf = (lamp: Lamp, { kind, head }: Head): Display => {
  const isPedestrian = kind === 'pedestrian';
  switch (lamp) {
    case 'red':
      return steady('red');
    case 'redAmber':
      return isPedestrian ? steady('red') : steady('red', 'amber');
    case 'green':
      return steady('green');
    case 'greenPermissive':
      return head === 'flashingYellowArrow' ? flashing('yellowArrow') : steady('green');
    case 'flashingGreen':
      return flashing('green');
    case 'amber':
      if (!isPedestrian) return steady('amber');
      if (head === 'steadyRed') return steady('red');
      return flashing(head === 'flashingDontWalk' ? 'red' : 'green');
    case 'flashingAmber':
      return isPedestrian ? flashing() : flashing('amber');
    case 'flashingRed':
      return flashing('red');
    case 'dark':
      return steady();
  }
};

/**
 * Returns the lamp state that selects the bulbs, given the one that selected them before. A yellow
 * arrow continues through flashing green, because the green arrow would mean a protected turn.
 */
export const resolveDisplayedLamp = (lamp: Lamp, before: Lamp | undefined, { head }: Head): Lamp =>
  head === 'flashingYellowArrow' && lamp === 'flashingGreen' && before === 'greenPermissive'
    ? before
    : lamp;

/** Returns true if this is a flashing signal state. */
export const isFlashing = (lamp: Lamp, group: Head): boolean => displayOf(lamp, group).isFlashing;

/**
 * Returns the bulbs that must be lit to display a signal state. For a flashing state, `isOnPhase`
 * selects the on or off half of the flash cycle.
 */
export const bulbsFor = (lamp: Lamp, group: Head, isOnPhase: boolean): Display['bulbs'] => {
  const display = displayOf(lamp, group);
  return isOnPhase || !display.isFlashing ? display.bulbs : [];
};

/**
 * Returns the signal indication that road users see when the given bulbs are lit. If several bulbs
 * are lit, the most permissive one determines the result.
 */
export const perceiveLamp = (lit: Display['bulbs']): Lamp => {
  if (lit.includes('green')) return 'green';
  if (lit.includes('yellowArrow')) return 'greenPermissive';
  if (lit.includes('amber')) return lit.includes('red') ? 'redAmber' : 'amber';
  return lit.includes('red') ? 'red' : 'dark';
};

/**
 * Computes the switch operations that make the signal heads show the requested bulbs.
 *
 * @param heads - The signal groups of the intersection.
 * @param requested - The bulbs to light. A signal group without an entry shows red.
 * @returns One operation for every bulb, ordered so that it is safe to stop after any of them.
 */
export function switchesFor(heads: readonly Group[], requested: Bulbs): readonly Switch[];
/** The same for hardware that declares `extraBulbs`. */
export function switchesFor<Extra extends ExtraBulb>(
  heads: readonly Group[],
  requested: Bulbs<Extra>,
): readonly Switch<Extra>[];
export function switchesFor(
  heads: readonly Group[],
  requested: Bulbs<ExtraBulb>,
): readonly Switch<ExtraBulb>[] {
  return heads
    .flatMap((head) => {
      const on = requested[head.id] ?? ['red'];
      return allBulbsOfHead(head).map((bulb) => {
        const isOn = on.includes(bulb);
        const isGo = isOn && (bulb === 'amber' ? on.includes('red') : bulb !== 'red');
        return { group: head.id, bulb, isOn, isGo, rank: computeSwitchRank(bulb, isOn, isGo) };
      });
    })
    .sort((a, b) => a.rank - b.rank)
    .map(({ rank: _, ...rest }) => rest);
}

const computeSwitchRank = (bulb: Bulb | ExtraBulb, isOn: boolean, isGo: boolean): number => {
  if (isGo) return 2;
  if (isOn) return 0;
  return bulb === 'red' ? 3 : 1;
};

/**
 * Describes how the output feedback differs from the commanded outputs. Returns undefined if they
 * match.
 */
export const describeMismatch = (
  heads: readonly Group[],
  requested: Bulbs<ExtraBulb>,
  lit: Bulbs<ExtraBulb>,
): string | undefined => {
  const mismatches = heads.flatMap((head) =>
    allBulbsOfHead(head).flatMap((bulb) => {
      const isRequested = requested[head.id]?.includes(bulb) === true;
      const isLit = lit[head.id]?.includes(bulb) === true;
      if (isRequested === isLit) return [];
      return [
        `${head.id} ${bulb} ${isLit ? 'is lit but switched off' : 'is dark but switched on'}`,
      ];
    }),
  );
  return mismatches.length === 0 ? undefined : mismatches.join(', ');
};
