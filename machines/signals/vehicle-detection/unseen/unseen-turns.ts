/**
 * Allows for undetected vehicles that wait inside the intersection to turn across oncoming traffic.
 * Adaptive control delays the next green for detected ones. Without the same allowance for the
 * others, cross traffic can trap them and cause gridlock. A pure helper function for
 * `unseen-demand.ts`.
 */
import { isLit, type Lamps } from '../../../../protocol/cabinet/lamp.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import { type Pairs, valueAt } from '../../../collections/immutable-map.ts';
import type { UnseenFlow } from '../flows/stream.ts';
import { unseenFlowOf } from './unseen-vehicles.ts';

/** The remaining red time in which each signal group's vehicles may still be turning, in seconds. */
export type UnseenTurns = Pairs<number>;

const CLEARING_S = 3;
/** At a lower undetected flow (36 vehicles an hour), a green rarely ends with a waiting vehicle. */
const FLOW_PER_S_MIN = 0.01;

/** Returns the turns after one sensor update, and the signal groups that are still clearing. */
export const advanceUnseenTurns = (
  { opposing = [] }: Pick<Intersection, 'opposing'>,
  previous: UnseenTurns,
  { flows, lamps, stepS }: { flows: readonly UnseenFlow[]; lamps: Lamps; stepS: number },
): { turns: UnseenTurns; inside: string[] } => {
  const remainingS = (group: string): number => {
    const lamp = lamps[group] ?? 'red';
    if (lamp === 'green' || unseenFlowOf(flows, group) < FLOW_PER_S_MIN) return 0;
    if (lamp === 'greenPermissive') return CLEARING_S;
    return (valueAt(previous, group) ?? 0) - (isLit(lamp) ? 0 : stepS);
  };
  const turns = [...new Set(opposing.map(([turn]) => turn))]
    .sort()
    .map((group) => [group, remainingS(group)] as const)
    .filter(([, seconds]) => seconds > 0);
  const inside = turns.flatMap(([group]) => (lamps[group] === 'greenPermissive' ? [] : group));
  return { turns, inside };
};
