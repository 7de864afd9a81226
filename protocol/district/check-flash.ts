/** Validates the displays for flash, faults and a latch, and warns about doubtful ones. */
import type { Problem } from '../assert.ts';
import type { Group, Intersection } from './district.ts';
import { DISPLAY_FIELDS, type DisplayField, listFlashConflicts } from './flash-displays.ts';
import { isShared } from './queries.ts';
import { hasPair } from './signal-rules.ts';
import type { TimingWarning } from './timing-warning.ts';

/** Returns the problems of the displays, with paths relative to the intersection. */
export const checkFlash = (intersection: Intersection): Problem[] => {
  const { conflicts, flashYields = [] } = intersection;
  return [
    ...DISPLAY_FIELDS.flatMap((field) => checkAmbers(intersection, field)),
    ...flashYields.flatMap(([a, b], p) =>
      hasPair(conflicts, a, b) || hasPair(conflicts, b, a)
        ? []
        : [{ path: ['flashYields', p], message: `[${a}, ${b}] is not listed in conflicts` }],
    ),
  ];
};

const checkAmbers = (intersection: Intersection, field: DisplayField): Problem[] => {
  const { groups } = intersection;
  if (!groups.some((group) => group[field] === 'amber')) return [];
  const isAmber = (group: Group) =>
    (field === 'faultDisplay' ? (group.faultDisplay ?? group.flash) : group[field]) === 'amber';
  return listFlashConflicts(intersection).flatMap((pair) => {
    const ambers = pair.flatMap((id) => groups.filter((one) => one.id === id && isAmber(one)));
    const stated = ambers.findLast((group) => group[field] !== undefined);
    const other = ambers.find((group) => group !== stated);
    if (!stated || !other) return [];
    return {
      path: ['groups', groups.indexOf(stated), field],
      message: `must not be amber, because the conflicting group ${other.id} also flashes amber; use red or dark, or list the pair in flashYields if both are on one road`,
    };
  });
};

/** Returns at most one warning for a valid intersection. */
export const findFlashWarnings = (intersection: Intersection): TimingWarning[] =>
  isShared(intersection) ? findIgnoredDisplay(intersection) : [];

const findIgnoredDisplay = ({ groups }: Intersection): TimingWarning[] =>
  groups
    .flatMap((group, g) =>
      (['faultDisplay', 'latchDisplay'] as const)
        .filter((field) => (group[field] ?? 'red') !== 'red')
        .map(
          (field): TimingWarning => ({
            code: 'ignoredFaultDisplay',
            path: ['groups', g, field],
            message:
              'a shared intersection flashes red on faults, because another cabinet may show green; remove faultDisplay and latchDisplay',
          }),
        ),
    )
    .slice(0, 1);
