/**
 * Reads `<stopOffset>`, which sets the stop line of an edge or a lane back for some or all vehicle
 * classes, for example behind a bike box.
 */
import type { Group } from '../../../protocol/district/district.ts';
import { type Element, readNumberAttribute, splitList } from '../io/element.ts';

/** The vehicle classes for which the loops of each kind of lane are placed. */
const MAIN_CLASSES: Readonly<Record<Group['kind'], readonly string[]>> = {
  vehicle: ['passenger'],
  transit: ['bus', 'tram'],
  bicycle: ['bicycle'],
  pedestrian: ['pedestrian'],
};

/** Returns the distance by which the element sets back the stop line of a kind of lane. */
export const readStopOffsetM = (element: Element, kind: Group['kind']): number => {
  const { vClasses, exceptions = '' } = element.attributes;
  const includes = (list: string) =>
    splitList(list).some((one) => one === 'all' || MAIN_CLASSES[kind].includes(one));
  const applies = vClasses === undefined ? !includes(exceptions) : includes(vClasses);
  return applies ? Math.max(0, readNumberAttribute(element, 'value')) : 0;
};
