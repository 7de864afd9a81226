/**
 * What an operator is told about an intersection whose node is gone. Only the node can reach its lamp
 * driver, so the rest of the district infers the fallback cycle from the district file.
 */
import type { CauseOf } from '../district/alarm-table.ts';
import type { Intersection } from '../district/district.ts';
import { isShared } from '../district/queries.ts';
import type { District } from '../district/resolved-district.ts';
import { type Invocation, type SuggestedCommand, suggestCommand } from '../suggested-command.ts';

export const hasFallbackCycle = (
  { fallbackCycle }: Pick<District, 'fallbackCycle'>,
  intersection: Intersection,
): boolean => fallbackCycle === true && !isShared(intersection);

/**
 * The log may have received an order after the node was lost, so it never proves what the signals
 * show. A node that learns of its retirement makes them flash.
 */
const SIGNALS_BY_CAUSE: ReadonlyMap<string | undefined, string> = new Map(
  Object.entries({
    noOverride: 'signals should still cycle',
    order: 'signals may not follow the order that the log has for them',
    preemption: 'signals may not follow the preemption that the log has for them',
    retired: 'signals should flash, or still cycle if the node was down when it was retired',
  } satisfies Record<CauseOf<'fallbackActive'>, string>),
);

/** @param cause The cause of the alarm `fallbackActive`, if it is known. */
export const describeLostSignals = (cause: string | undefined, count = 1): string =>
  `${count === 1 ? 'Its' : 'Their'} ${SIGNALS_BY_CAUSE.get(cause) ?? 'signals may still cycle'}`;

export const FALLBACK_EXCEPTIONS =
  'Signals do not cycle if their lamp driver is down or latched, or if an order or a preemption was in force when the node failed';

export const createFlashCommand = (intersection: string): SuggestedCommand => ({
  name: 'flash',
  operands: [intersection],
  isAtCabinet: true,
});

export const adviseFlash = (intersection: string, invocation?: Invocation): string =>
  `To make the signals flash, run ${suggestCommand(createFlashCommand(intersection), invocation)} at the cabinet`;
