/**
 * Connects an operator command to a district, either directly or, with `--nats`, through the
 * district's NATS gateway. The NATS client is loaded only with `--nats`.
 */

import type { NatsOptions } from '../../integrations/nats/client/connection.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import type { DistrictClient } from '../../runtime/operator/district-client.ts';
import { type JoinOptions, withObserver } from '../../runtime/operator/observer.ts';

export type DistrictConnectionOptions = JoinOptions & Partial<NatsOptions>;

/** Connects to the district, runs `callback`, and disconnects even if `callback` throws. */
export const withDistrict = async <T>(
  district: District,
  options: DistrictConnectionOptions,
  callback: (client: DistrictClient) => Promise<T>,
): Promise<T> => {
  const { nats } = options;
  if (nats === undefined) return withObserver(district, options, callback);
  const { withRemote } = await import('../../integrations/nats/client/remote-access.ts');
  return withRemote(district, { ...options, nats }, callback);
};
