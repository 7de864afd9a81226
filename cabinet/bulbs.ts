/**
 * The bulbs of a signal head, and which of them are lit in each lamp state. The caller toggles
 * flashing lamps. A pedestrian head has only two bulbs, so its clearance interval is shown as
 * flashing green, which cannot be mistaken for red.
 *
 * Switch operations are ordered so that it is safe to stop after any of them. A bulb that lets
 * traffic proceed is lit only after every green and amber that must end is off, and no head goes
 * dark in between.
 */

import type { Lamp } from '../protocol/cabinet/lamp.ts';
import type { Group } from '../protocol/district/district.ts';

/** One bulb of a signal head, identified by its colour. */
export type Bulb = 'red' | 'amber' | 'green';
/** The lit bulbs, keyed by signal group id. */
export type Bulbs = Readonly<Record<string, readonly Bulb[]>>;

/** An operation that switches one bulb on or off. */
export interface Switch {
  readonly group: string;
  readonly bulb: Bulb;
  readonly isOn: boolean;
  /**
   * True if this operation switches on an output that lets traffic proceed (green or red-amber).
   * Such an operation must be skipped if an earlier operation failed.
   */
  readonly isGo: boolean;
}

/**
 * Returns the bulbs of a signal group's head.
 *
 * @param group - The signal group. Only its `kind` is used.
 * @returns Red and green for a pedestrian group; red, amber and green otherwise.
 */
export const bulbsOfHead = ({ kind }: Pick<Group, 'kind'>): readonly Bulb[] =>
  kind === 'pedestrian' ? ['red', 'green'] : ['red', 'amber', 'green'];

/** Returns true if this is a flashing signal state. */
export const isFlashing = (lamp: Lamp, { kind }: Pick<Group, 'kind'>): boolean =>
  lamp === 'flashingRed' || lamp === 'flashingAmber' || (lamp === 'amber' && kind === 'pedestrian');

/**
 * Returns the bulbs that must be lit to display a signal state. For a flashing state, `isOnPhase`
 * selects the on or off half of the flash cycle.
 */
export const bulbsFor = (
  lamp: Lamp,
  { kind }: Pick<Group, 'kind'>,
  isOnPhase: boolean,
): readonly Bulb[] => {
  const isPedestrian = kind === 'pedestrian';
  switch (lamp) {
    case 'red':
      return ['red'];
    case 'redAmber':
      return isPedestrian ? ['red'] : ['red', 'amber'];
    case 'flashingGreen':
    case 'green':
    case 'greenPermissive':
      return ['green'];
    case 'amber':
      if (!isPedestrian) return ['amber'];
      return isOnPhase ? ['green'] : [];
    case 'flashingAmber':
      return isOnPhase && !isPedestrian ? ['amber'] : [];
    case 'flashingRed':
      return isOnPhase ? ['red'] : [];
    case 'dark':
      return [];
  }
};

/**
 * Returns the signal indication that road users see when the given bulbs are lit. If several bulbs
 * are lit, the most permissive one determines the result.
 */
export const perceiveLamp = (lit: readonly Bulb[]): Lamp => {
  if (lit.includes('green')) return 'green';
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
export const switchesFor = (heads: readonly Group[], requested: Bulbs): readonly Switch[] =>
  heads
    .flatMap((head) => {
      const on = requested[head.id] ?? ['red'];
      return bulbsOfHead(head).map((bulb): Switch & { rank: number } => {
        const isOn = on.includes(bulb);
        const isGo = isOn && (bulb === 'green' || (bulb === 'amber' && on.includes('red')));
        return { group: head.id, bulb, isOn, isGo, rank: computeSwitchRank(bulb, isOn, isGo) };
      });
    })
    .sort((a, b) => a.rank - b.rank)
    .map(({ rank: _, ...rest }) => rest);

const computeSwitchRank = (bulb: Bulb, isOn: boolean, isGo: boolean): number => {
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
  requested: Bulbs,
  lit: Bulbs,
): string | undefined => {
  const mismatches = heads.flatMap((head) =>
    bulbsOfHead(head).flatMap((bulb) => {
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
