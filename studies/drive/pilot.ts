/**
 * Restricts a district to some of its traffic lights, as in a pilot project. Greenwave never sends
 * a command to the other lights, so SUMO runs their programs unchanged.
 */

import type { SignalIndex } from '../../formats/sumo/match/signal-links.ts';
import type { DistrictFile } from '../../protocol/district/district.ts';
import { restrictTimetable } from '../../protocol/district/plan-timetable.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import { formatList } from '../../protocol/list-text.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';

const NAMES_SHOWN_MAX = 20;

/**
 * Returns the part of a district that has the given lights. A name is the id of an intersection or
 * of its traffic light in SUMO, and `all` alone selects every light. `source` is the file to name in
 * an error. Throws `OperatorError`.
 */
export const selectLights = (
  district: DistrictFile,
  names: readonly string[],
  { signals, source }: { readonly signals: SignalIndex; readonly source: string },
): DistrictFile => {
  const { intersections } = district;
  const idsByName = new Map([
    ...intersections.map((one) => [signals.findLight(one), one.id] as const),
    ...intersections.map(({ id }) => [id, id] as const),
  ]);
  if (names.join() === 'all' && !idsByName.has('all')) return district;
  const unknown = names.filter((name) => !idsByName.has(name));
  if (unknown.length > 0 || names.length === 0) {
    const ids = intersections.map(({ id }) => id);
    const cause =
      names.length === 0
        ? 'the list is empty'
        : `${source} has no traffic light ${formatList(unknown)} that Greenwave can control`;
    throw new OperatorError(`--lights: ${cause}; choose from ${formatList(ids, NAMES_SHOWN_MAX)}`);
  }
  return restrictDistrict(district, new Set(names.map((name) => idsByName.get(name))));
};

/** Removes all other intersections, with their links and their parts of the plans. */
export const restrictDistrict = (
  { borders: _, ...district }: DistrictFile,
  ids: ReadonlySet<string | undefined>,
): DistrictFile => {
  const { expect, links, timetable } = district;
  const isKept = ({ id }: { readonly id: string }) => ids.has(id);
  const intersections = district.intersections.filter(isKept);
  const plans = district.plans
    ?.map((plan) => ({ ...plan, intersections: plan.intersections.filter(isKept) }))
    .filter((plan) => plan.intersections.length > 0);
  return {
    ...district,
    ...(expect !== undefined && { expect: intersections.flatMap(nodesOf).length }),
    intersections,
    ...(links && { links: links.filter(({ from, to }) => ids.has(from) && ids.has(to)) }),
    ...(plans && { plans }),
    ...(timetable && { timetable: restrictTimetable(timetable, plans ?? []) }),
  };
};
