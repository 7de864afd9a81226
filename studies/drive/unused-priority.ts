/** Warns where main-street priority has no effect in a run, or only in a part of it. */

import type { Warning } from '../../formats/import/imported-district.ts';
import type { DistrictFile, Intersection } from '../../protocol/district/district.ts';
import { type ConfiguredPlan, hasCoordinatedGroups } from '../../protocol/district/plan.ts';
import { findMainStreetWarnings } from '../../protocol/district/timing-warnings.ts';
import { formatList } from '../../protocol/list-text.ts';

/** The intersections must have the control mode of the run. */
export const findUnusedPriority = ({ intersections, plans = [] }: DistrictFile): Warning[] => {
  const warnings = intersections.flatMap((one) => {
    const message = findMainStreetWarnings(one, plans)[0]?.message ?? describeGaps(one, plans);
    return message ? [{ id: one.id, message }] : [];
  });
  return [...Map.groupBy(warnings, ({ message }) => message)].map(([message, same]) => ({
    place: formatList(same.map(({ id }) => id)),
    message,
  }));
};

const describeGaps = (
  { id, mainStreetPriority }: Intersection,
  plans: readonly ConfiguredPlan[],
): string | undefined => {
  const coordinating = plans.filter((plan) => hasCoordinatedGroups([plan], id));
  const isAlways = coordinating.length === plans.length && plans.some(({ hours }) => !hours);
  if (!mainStreetPriority || isAlways) return undefined;
  return (
    `mainStreetPriority has an effect only while plan ${coordinating.map(({ id }) => id).join(' or ')} ` +
    'is active; for the whole run, list coordinated groups in every plan, and give one plan no hours'
  );
};
