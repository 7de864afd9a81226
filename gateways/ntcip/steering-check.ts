/** Checks before the start whether an intersection of a district file can be steered. */
import type { NumberedIntersection } from '../../protocol/district/district.ts';
import type { Configuration } from './controller/configuration.ts';
import { createPhaseMap, findMismatches } from './controller/phase-map.ts';

/** Lists the problems. Those that concern the controller are found only if it has answered. */
export const findSteeringProblems = (
  intersection: NumberedIntersection,
  configuration: Configuration | undefined,
): string[] => {
  const { node, control = 'adaptive', lanes = [] } = intersection;
  const detectors = lanes.flatMap(({ id, number, advanceNumber }) =>
    [number, advanceNumber].flatMap((detector) =>
      detector !== undefined && configuration && detector > configuration.detectorCount
        ? [
            `lane ${id} has detector ${detector}, but the controller has ${configuration.detectorCount}`,
          ]
        : [],
    ),
  );
  return [
    ...(node === undefined ? ['it is shared by several nodes; give it a single node'] : []),
    ...(control === 'adaptive' || control === 'coordinated'
      ? []
      : [
          `its control is ${control}, which the controller does by itself; use adaptive or coordinated`,
        ]),
    ...(configuration ? findMismatches(createPhaseMap(intersection, configuration)) : []),
    ...detectors,
  ];
};
