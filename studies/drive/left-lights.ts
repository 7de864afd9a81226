/**
 * Selects the traffic lights that a run leaves to SUMO: those that sensors should not control, unless
 * an option needs their nodes. The run still observes them, for its figures and diagrams.
 */

import type { KeptProgram } from '../../formats/sumo/import/kept-programs.ts';
import type { DistrictFile, Intersection } from '../../protocol/district/district.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import type { DriveOptions } from './drive-options.ts';
import { listNamedNodes } from './fault-script.ts';

/** By the id of the intersection. */
export type KeptPrograms = ReadonlyMap<string, KeptProgram>;

export const selectLeftLights = (
  { intersections }: DistrictFile,
  keptPrograms: KeptPrograms,
  { control, lights, controller, killNodes = [], cutLinks = [] }: DriveOptions,
): KeptPrograms => {
  if (control === 'fixed' || lights) return new Map();
  const named = listNamedNodes({ kill: killNodes, cut: cutLinks }, intersections.flatMap(nodesOf));
  const isNeeded = (one: Intersection) =>
    nodesOf(one).some((node) => named.includes(node)) ||
    (controller !== undefined && one.control !== 'fixed');
  const left = new Map(keptPrograms);
  for (const { id } of intersections.filter(isNeeded)) left.delete(id);
  // A fault such as `leader@600` names no node, but needs one. A link needs two.
  const nodesMin = cutLinks.length > 0 ? 2 : Math.min(1, killNodes.length);
  return intersections.length - left.size < nodesMin ? new Map() : left;
};
