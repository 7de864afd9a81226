/**
 * What an operator is told about an intersection whose node is gone. Only the node can reach its lamp
 * driver, so the rest of the district infers the fallback cycle from the district file.
 */
import type { Intersection } from '../district/district.ts';
import { isShared } from '../district/queries.ts';
import type { District } from '../district/resolved-district.ts';

export const hasFallbackCycle = (
  { fallbackCycle }: Pick<District, 'fallbackCycle'>,
  intersection: Intersection,
): boolean => fallbackCycle === true && !isShared(intersection);

export const describeFallback = (intersection: string): string =>
  'signals still cycle, unless the lamp driver is down or latched, or an order or preemption was in force; ' +
  `to make them flash, run "greenwave flash ${intersection}" at the cabinet, with its file`;
