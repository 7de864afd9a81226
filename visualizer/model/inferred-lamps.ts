/**
 * Determines the lamp states of an intersection. If no lamp driver's journal is available, as with
 * `greenwave watch`, the states are inferred from the node's forecast or, without one, from its
 * stage. Signal groups that are not green are shown as red, because amber and red clearance
 * intervals cannot be inferred. An observer reports the modes flash and dark only while the lamps
 * show them. Flash and a latch are drawn from the settings in the district file.
 */

import { isFlashing, type Lamp, type Lamps } from '../../protocol/cabinet/lamp.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { latchFlashOf, orderedFlashOf } from '../../protocol/district/flash-displays.ts';
import { isCycling } from '../../protocol/district/journal/activity-lines.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import { type DistrictView, listLatched } from './district-view.ts';

export interface ResolvedLamps {
  readonly lamps: Lamps | undefined;
  /**
   * True if the lamp states are inferred from the node's stage or mode instead of reported by a
   * lamp driver.
   */
  readonly isInferred: boolean;
}

export const resolveLamps = (district: DistrictView, intersection: Intersection): ResolvedLamps => {
  const { lamps } = district.intersections.get(intersection.id) ?? {};
  if (lamps) return { lamps, isInferred: false };
  const [node = '', ...others] = nodesOf(intersection);
  const { stage: stageId, mode = '' } = district.nodes.get(node) ?? {};
  if (listLatched(district).includes(intersection.id)) {
    const shown = others.length === 0 ? latchFlashOf(intersection) : undefined;
    return { lamps: shown, isInferred: shown !== undefined };
  }
  const hasLostDriver = district.alarms.some(
    ({ alarm, about }) => alarm === 'lampsLost' && about === intersection.id,
  );
  if (hasLostDriver) return { lamps: undefined, isInferred: false };
  if (others.length === 0 && (mode === 'flash' || mode === 'dark')) {
    return { lamps: computeOverrideLamps(intersection, mode), isInferred: true };
  }
  const { stages, adaptiveStages = [] } = intersection;
  const stage = [...stages, ...adaptiveStages].find(({ id }) => id === stageId);
  const forecasts = [node, ...others].flatMap(
    (id) => district.nodes.get(id)?.activity?.forecast ?? [],
  );
  if (forecasts.length > 0) {
    const groups = forecasts.flatMap((forecast) => forecast.groups);
    // An empty forecast means that the lamps no longer follow the stage.
    if (groups.length === 0) return { lamps: undefined, isInferred: false };
    const reported = groups.map(({ group, isGreen }): [string, Lamp] => {
      const green = stage?.permissive?.includes(group) ? 'greenPermissive' : 'green';
      return [group, isGreen ? green : 'red'];
    });
    return { lamps: Object.fromEntries(reported), isInferred: true };
  }
  // At a shared intersection, several nodes control the lamps, so the lamp states cannot be
  // inferred from one node's stage.
  if (!stage || others.length > 0) return { lamps: undefined, isInferred: false };
  const lampOf = (group: string) => {
    if (stage.green.includes(group)) return 'green';
    return stage.permissive?.includes(group) ? 'greenPermissive' : 'red';
  };
  const inferred = intersection.groups.map(({ id }) => [id, lampOf(id)] as const);
  return { lamps: Object.fromEntries(inferred), isInferred: true };
};

/** Returns undefined for lamps that cycle. */
export const describeStoppedLamps = (lamps: Lamps): 'unknown' | 'flash' | 'dark' | undefined => {
  if (isCycling(lamps)) return undefined;
  const shown = Object.values(lamps);
  if (shown.length === 0) return 'unknown';
  return shown.some(isFlashing) ? 'flash' : 'dark';
};

const computeOverrideLamps = (intersection: Intersection, mode: 'flash' | 'dark'): Lamps =>
  mode === 'flash'
    ? orderedFlashOf(intersection)
    : Object.fromEntries(intersection.groups.map(({ id }) => [id, 'dark']));
