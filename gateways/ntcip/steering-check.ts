/** Checks before the start whether an intersection of a district file can be steered. */

import { isIPv4 } from 'node:net';
import type { NumberedIntersection } from '../../protocol/district/district.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { DISTRICT_KEY_ADVICE, isTrial, type KeyOptions } from '../../runtime/keys/keyring.ts';
import { isLoopbackAddress } from '../../transport/host-addresses.ts';
import type { Configuration } from './controller/configuration.ts';
import { createPhaseMap, findMismatches } from './controller/phase-map.ts';
import type { Endpoint } from './controller/snmp-settings.ts';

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

/** Throws if a node without keys would steer real signals. Only a controller on this host counts as virtual. */
export const assertMaySteer = ({ host }: Pick<Endpoint, 'host'>, keys: KeyOptions): void => {
  const isLocal = isIPv4(host) ? isLoopbackAddress(host) : ['localhost', '::1'].includes(host);
  if (isLocal || !isTrial(keys)) return;
  throw new OperatorError(
    `a key is required because every user of this host could command the signals of ${host}: ${DISTRICT_KEY_ADVICE}`,
  );
};
