/** Parsers for `--offset` and `--split` of `greenwave plan`. */

import { InvalidArgumentError } from 'commander';
import type { PlanChanges } from '../../machines/signals/coordination/plan-changes.ts';
import { parseDuration } from '../../protocol/time-span.ts';

type Offsets = PlanChanges['offsets'];
type Splits = PlanChanges['splits'];

/** Parses a list of the form `NAME=SECONDS,NAME=SECONDS`. */
const parseNamedSeconds = (text: string, form: string) =>
  text.split(',').map((part) => {
    const at = part.lastIndexOf('=');
    const [name, duration] = [part.slice(0, Math.max(0, at)), part.slice(at + 1)];
    const seconds = parseDuration(duration, 's');
    if (name === '' || !(seconds >= 0 && seconds <= 600)) {
      throw new InvalidArgumentError(
        `"${part}" must have the form ${form}, with at most 600 seconds.`,
      );
    }
    return { name, seconds };
  });

const refuseRepeated = <Item>(items: Item[], nameOf: (item: Item) => string): Item[] => {
  for (const [name, given] of Map.groupBy(items, nameOf))
    if (given.length > 1) throw new InvalidArgumentError(`${name} is given twice; remove one.`);
  return items;
};

/** Parses the value of `--offset`, which is repeatable. */
export const parseOffsets = (text: string, previous: Offsets = []): Offsets =>
  refuseRepeated(
    [
      ...previous,
      ...parseNamedSeconds(text, 'INTERSECTION=SECONDS').map(({ name, seconds }) => ({
        intersection: name,
        offsetS: seconds,
      })),
    ],
    ({ intersection }) => intersection,
  );

/**
 * Parses the value of `--split`. The last colon in each name separates the intersection from the
 * phase or stage.
 */
export const parseSplits = (text: string, previous: Splits = []): Splits =>
  refuseRepeated(
    [
      ...previous,
      ...parseNamedSeconds(text, 'INTERSECTION:PHASE=SECONDS').map(({ name, seconds }) => {
        const at = name.lastIndexOf(':');
        if (at <= 0 || at === name.length - 1) {
          throw new InvalidArgumentError(`"${name}" must have the form INTERSECTION:PHASE.`);
        }
        return { intersection: name.slice(0, at), stage: name.slice(at + 1), splitS: seconds };
      }),
    ],
    ({ intersection, stage }) => `${intersection}:${stage}`,
  );
