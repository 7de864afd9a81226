/** Builds the district file that states what a running district has agreed on. */

import { digestOf } from '../../../protocol/digest.ts';
import type { DistrictFile, Link } from '../../../protocol/district/district.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import { intersectionsOf } from '../../../protocol/district/log/roster.ts';
import { restoreLabels, stripIntersectionLabels } from '../../../protocol/district/numbers.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import { readAgreedPlans } from './plan-proposal.ts';

/**
 * Returns `file` with the agreed descriptions, plans and schedule. The file supplies what the log
 * lacks: the network, names and numbers, and the intersections that have yet to join.
 */
export const buildAgreedDistrict = (state: State, file: DistrictFile): DistrictFile => {
  const agreed = new Map(intersectionsOf(state).map((one) => [one.id, one]));
  const retired = new Set(state.retired?.map(({ node }) => node));
  const listed = new Set(file.intersections.map(({ id }) => id));
  const intersections = [
    ...file.intersections.flatMap((stated) => {
      const description = agreed.get(stated.id);
      if (!description) return nodesOf(stated).some((node) => retired.has(node)) ? [] : stated;
      const isSame = digestOf(description) === digestOf(stripIntersectionLabels(stated));
      return isSame ? stated : restoreLabels(description, stated);
    }),
    ...agreed.values().filter(({ id }) => !listed.has(id)),
  ];
  const ids = new Set(intersections.map(({ id }) => id));
  const isKept = ({ from, to }: Link) => ids.has(from) || ids.has(to);
  const isNew = ({ from, to }: Link) => !listed.has(from) || !listed.has(to);
  const joined = state.members.flatMap(({ links }) => links.filter(isNew));
  const links = new Map([...(file.links ?? []), ...joined].map((one) => [digestOf(one), one]));
  const { plans: stated = [], timetable: _timetable, holidays: _holidays, ...rest } = file;
  const { plans, timetable, holidays } = readAgreedPlans({ state, district: file });
  const numbered = plans.map((plan) => {
    const number = stated.find(({ id }) => id === plan.id)?.number;
    const timed = plan.intersections.filter(({ id }) => ids.has(id));
    return { ...plan, ...(number !== undefined && { number }), intersections: timed };
  });
  return {
    ...rest,
    intersections,
    ...(links.size > 0 && { links: [...links.values()].filter(isKept) }),
    ...(file.borders && { borders: file.borders.filter(isKept) }),
    ...(numbered.length > 0 && { plans: numbered }),
    ...(timetable && { timetable }),
    ...(holidays && { holidays: [...holidays] }),
    ...(state.contract && { timing: state.contract.timing }),
  };
};
