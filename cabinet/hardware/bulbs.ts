/**
 * The bulbs of a signal head, and which of them are lit in each lamp state. The caller toggles
 * flashing lamps. A pedestrian head has only two bulbs, and its `head` field selects how they show
 * the clearance interval. The arrows of turn heads are typed apart from the standard bulbs, so that
 * hardware without them need not handle them.
 *
 * Switch operations are ordered so that it is safe to stop after any of them. A bulb that lets
 * traffic proceed is lit only after every green and amber that must end is off, and no head goes
 * dark in between.
 */

import type { Lamp } from '../../protocol/cabinet/lamp.ts';
import type { Group, Intersection } from '../../protocol/district/district.ts';
import { findThroughGroups, sharedFacesOf } from '../../protocol/district/shared-faces.ts';

/** One bulb of a signal head, identified by its colour. */
export type Bulb = 'red' | 'amber' | 'green';
export const EXTRA_BULBS = ['yellowArrow', 'amberArrow', 'greenArrow'] as const;
/**
 * A bulb that only some heads have. `yellowArrow` flashes for the permissive green of a turn.
 * `greenArrow` and `amberArrow` show the protected turn of a five-section head.
 */
export type ExtraBulb = (typeof EXTRA_BULBS)[number];
/** A lamp state, or the end of a protected turn on a five-section head. */
export type Indication = Lamp | 'flashingGreenArrow' | 'amberArrow';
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
 * @returns The standard bulbs, followed by the arrows of the head.
 */
export function allBulbsOfHead(group: Head): readonly (Bulb | 'yellowArrow')[];
/** The same, typed with the extra bulbs that the hardware declares. */
export function allBulbsOfHead<Extra extends ExtraBulb>(group: Head): readonly (Bulb | Extra)[];
export function allBulbsOfHead(group: Head): readonly (Bulb | ExtraBulb)[] {
  return [...bulbsOfHead(group), ...extraBulbsOf(group)];
}

export const extraBulbsOf = ({ head }: Head): readonly ExtraBulb[] => {
  if (head === 'fiveSection') return ['amberArrow', 'greenArrow'];
  return head === 'flashingYellowArrow' ? ['yellowArrow'] : [];
};

interface Display {
  readonly bulbs: readonly (Bulb | ExtraBulb)[];
  readonly isFlashing: boolean;
}

const steady = (...bulbs: Display['bulbs']): Display => ({ bulbs, isFlashing: false });
const flashing = (...bulbs: Display['bulbs']): Display => ({ bulbs, isFlashing: true });

const displayOf = (lamp: Indication, { kind, head }: Head): Display => {
  const isPedestrian = kind === 'pedestrian';
  switch (lamp) {
    case 'red':
      return steady('red');
    case 'redAmber':
      return isPedestrian ? steady('red') : steady('red', 'amber');
    case 'green':
      return steady(head === 'fiveSection' ? 'greenArrow' : 'green');
    case 'flashingGreenArrow':
      return flashing('greenArrow');
    case 'amberArrow':
      return steady('amberArrow');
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
 * A five-section head ends a protected green with its arrows.
 */
export const resolveDisplayedLamp = (
  lamp: Lamp,
  before: Indication | undefined,
  { head }: Head,
): Indication => {
  if (head === 'flashingYellowArrow' && lamp === 'flashingGreen' && before === 'greenPermissive')
    return before;
  if (head !== 'fiveSection' || !isArrow(before)) return lamp;
  if (lamp === 'flashingGreen') return 'flashingGreenArrow';
  return lamp === 'amber' ? 'amberArrow' : lamp;
};

/**
 * Returns a function that completes the bulbs of the five-section heads. A shared face shows its own
 * arrow with the circular bulbs of its through signal. Any other head shows its own signal group,
 * and adds the circular red to an arrow while its through signals are red.
 */
export const createCircularBulbs = (intersection: Intersection) => {
  const { groups } = intersection;
  const faces = new Map(sharedFacesOf(intersection));
  const heads = groups
    .filter(({ head }) => head === 'fiveSection')
    .map((turn) => ({ id: turn.id, throughs: findThroughGroups(groups, turn) }));
  return (shown: Readonly<Record<string, Indication>>, lit: Bulbs<ExtraBulb>): Bulbs<ExtraBulb> => {
    const completed = heads.map(({ id, throughs }) => {
      const [own, through] = [lit[id] ?? [], faces.get(id)];
      const hasArrow = isArrow(shown[id]);
      if (through !== undefined) return [id, [...(lit[through] ?? []), ...(hasArrow ? own : [])]];
      const isRed = throughs.length > 0 && throughs.every((one) => shown[one.id] === 'red');
      return [id, hasArrow && isRed ? ['red', ...own] : own];
    });
    return { ...lit, ...Object.fromEntries(completed) };
  };
};

const isArrow = (lamp: Indication | undefined): boolean =>
  lamp === 'green' || lamp === 'flashingGreenArrow' || lamp === 'amberArrow';

/** Returns true if this is a flashing signal state. */
export const isFlashing = (lamp: Indication, group: Head): boolean =>
  displayOf(lamp, group).isFlashing;

/**
 * Returns the bulbs that must be lit to display a signal state. For a flashing state, `isOnPhase`
 * selects the on or off half of the flash cycle.
 */
export const bulbsFor = (lamp: Indication, group: Head, isOnPhase: boolean): Display['bulbs'] => {
  const display = displayOf(lamp, group);
  return isOnPhase || !display.isFlashing ? display.bulbs : [];
};

/**
 * Returns the signal indication that road users see when the given bulbs are lit. If several bulbs
 * are lit, the most permissive one determines the result.
 */
export const perceiveLamp = (lit: Display['bulbs']): Lamp => {
  if (lit.includes('green') || lit.includes('greenArrow')) return 'green';
  if (lit.includes('yellowArrow')) return 'greenPermissive';
  if (lit.includes('amberArrow')) return 'amber';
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
      return allBulbsOfHead<ExtraBulb>(head).map((bulb) => {
        const isOn = on.includes(bulb);
        const isGo =
          isOn && (bulb === 'amber' ? on.includes('red') : bulb !== 'red' && bulb !== 'amberArrow');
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
    allBulbsOfHead<ExtraBulb>(head).flatMap((bulb) => {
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
