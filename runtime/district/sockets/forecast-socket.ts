/** The socket on which a node serves its state forecast to `greenwave spat` on the same host. */
import { createForecastCache } from '../../../actors/district/observability/forecast-cache.ts';
import type { StateOf } from '../../../actors/district/observability/node-forecast.ts';
import { forecastSocket } from '../../../cabinet/host/address.ts';
import { hostClock } from '../../../platform/host-clock.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { processClock } from '../../process-clock.ts';
import { serveStatus } from './status-socket.ts';

export interface ForecastSocketOptions {
  readonly district: District;
  readonly node: string;
  readonly stateOf: StateOf;
  /** The node's clock. */
  readonly now: () => number;
  readonly report: (message: string) => void;
}

export const serveForecast = (options: ForecastSocketOptions): { close(): void } => {
  const { district, node, stateOf, now, report } = options;
  let hasReported = false;
  const status = createForecastCache({
    stateOf,
    now,
    hostNow: hostClock.now,
    processorMs: () => processClock.cpuSeconds() * 1000,
    onError: (error) => {
      if (!hasReported) report(`cannot forecast the signals of ${node}: ${error}`);
      hasReported = true;
    },
  });
  const path = forecastSocket(district, node);
  return serveStatus({ path, node, subject: 'forecast', status, report });
};
