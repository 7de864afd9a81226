/**
 * Reaches a district for an operator's command: on its own network, or with `--nats` from the centre
 * of its city. The client of NATS is loaded only for the latter.
 */

import type { NatsOptions } from '../../integrations/nats/client/connection.ts';
import type { District } from '../../protocol/district/whole-district.ts';
import type { DistrictClient } from '../../runtime/operator/district-client.ts';
import { type Joining, withObserver } from '../../runtime/operator/observer.ts';

export type Reaching = Joining & Partial<NatsOptions>;

/** Reaches the district, runs `act`, and leaves, even after an error. */
export const withDistrict = async <T>(
  district: District,
  reaching: Reaching,
  act: (access: DistrictClient) => Promise<T>,
): Promise<T> => {
  const { nats } = reaching;
  if (nats === undefined) return withObserver(district, reaching, act);
  const { withRemote } = await import('../../integrations/nats/client/remote-access.ts');
  return withRemote(district, { ...reaching, nats }, act);
};
