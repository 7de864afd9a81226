/**
 * Decides whether sensors may control a traffic light, and gives the reason if not. A study leaves
 * such a light to SUMO. The decision changes neither the mode nor the times of the imported
 * intersection: `fixed` control would also keep a program's too short pedestrian clearances.
 */
import type { ConvertedLight } from './convert-light.ts';
import { isAlwaysRed } from './stages.ts';

/** A traffic light that sensors should not control. */
export interface KeptProgram {
  /** The id of the traffic light in SUMO. */
  readonly light: string;
  /** The cause and any remedy. The wording may change between releases. */
  readonly reason: string;
}

/**
 * An assumed intergreen that spans other stages freezes them, and control that leaves their order
 * waits for it in red. On the tuning maps, most joined lights gained up to this length, and none above.
 */
const ASSUMED_INTERGREEN_S_MAX = 50;

/** `neighbour` is a light from which no queue separates this one. */
export const findReasonToKeep = (
  converted: ConvertedLight,
  neighbour: string | undefined,
): string | undefined => {
  const endlessRed = describeEndlessRed(converted);
  if (endlessRed !== undefined) return endlessRed;
  if (converted.isMeter)
    return 'shows red without conflicting traffic, or only greens below 5 s, as a ramp meter does';
  if (converted.description.control === 'fixed')
    return 'gives time to a crossing that the network lacks, so no sensor could call it';
  if (neighbour !== undefined)
    return `has no room for a queue between itself and ${neighbour} (netconvert --junctions.join or --tls.join makes them one light)`;
  return describeFrozenCycle(converted);
};

const describeEndlessRed = ({ light, groups }: ConvertedLight): string | undefined => {
  const links = groups
    .filter((group) => isAlwaysRed(light, group))
    .flatMap(({ signals }) => signals)
    .map(
      ({ link, movements }) =>
        `link ${link} (${movements.map(({ from, to }) => `${from} → ${to}`).join(' and ')})`,
    );
  return links.length > 0
    ? `has conflicting movements under one signal, which stays red under Greenwave until each has its own linkIndex: ${links.join(', ')}`
    : undefined;
};

const describeFrozenCycle = ({ description, course }: ConvertedLight): string | undefined => {
  const intergreensS = course.shown.flatMap(({ group, gaps }) =>
    gaps
      .filter(({ isAssumed, hasStage }) => isAssumed && hasStage)
      .map(({ to }) => description.intergreensS?.[group]?.[to] ?? 0),
  );
  const longestS = Math.max(0, ...intergreensS);
  return longestS > ASSUMED_INTERGREEN_S_MAX
    ? `joins junctions whose greens must stay up to ${Math.ceil(longestS)} s apart, as in its program, which leaves sensors little to decide (netconvert makes separate lights without --tls.join)`
    : undefined;
};
