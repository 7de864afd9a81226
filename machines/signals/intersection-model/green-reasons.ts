/**
 * Records in each green the rules that began and ended it. `transition.ts` only times a change, so
 * the code that decides on one names its rule here. A cancelled end loses its rule (`withLast`).
 */
import { type GreenEnd, type GreenTime, type GreenTimes, mapGreenTimes } from './green-times.ts';

export const GAP_OUT: GreenEnd = { reason: 'gapOut', rule: 'gap' };
export const MAX_OUT: GreenEnd = { reason: 'maxOut', rule: 'maximumGreen' };

export const forceOff = (rule: string): GreenEnd => ({ reason: 'forceOff', rule });

/** Returns the hold of a green whose end `rule` has set. */
export const timedBy = (rule: string) => ({ hold: { rule, setsEnd: true } }) as const;

/** Returns why a signal group's green ends. */
export type EndOf = (group: string, green: GreenTime) => GreenEnd;

/**
 * Attributes to `rule` every start and end in a green's times that has no rule yet.
 *
 * @param endOf - Decides each group's end instead. Default: a force-off by `rule`.
 */
export const withRule = <T extends { readonly times: GreenTimes }>(
  green: T,
  rule: string,
  endOf: EndOf = () => forceOff(rule),
): T => ({
  ...green,
  times: mapGreenTimes(green.times, (greens, group) => {
    if (greens.every((one) => one.startRule !== undefined && !lacksEnd(one))) return greens;
    return greens.map((one, k) => {
      // Two greens that touch are displayed as one.
      const earlier = greens[k - 1]?.untilMs === one.fromMs ? greens[k - 1] : undefined;
      const startRule = one.startRule ?? earlier?.startRule ?? rule;
      return { ...one, startRule, ...(lacksEnd(one) && { end: endOf(group, one) }) };
    });
  }),
});

const lacksEnd = ({ untilMs, end }: GreenTime): boolean => untilMs !== null && end === undefined;
