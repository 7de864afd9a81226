/**
 * Collects what the nodes on the local network report about themselves, without joining their
 * cluster.
 */

import { PROTOCOL_VERSION } from '../../protocol/cluster/codec.ts';
import type { Message, Only } from '../../protocol/cluster/event.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { contractDigest } from '../../protocol/district/timing.ts';
import { udpTcp } from '../../transport/sockets/udp-tcp.ts';
import type { Address } from '../../transport/transport.ts';
import { OperatorError } from '../files/operator-error.ts';
import { onStopSignal } from '../io/process-io.ts';
import {
  formatSilenceAdvice,
  INSECURE_WARNING,
  isInsecure,
  type KeyOptions,
  loadKeyring,
} from '../keys/keyring.ts';
import type { NetworkOptions } from '../network-options.ts';
import type { ReceivedStatuses } from './received-statuses.ts';
import { StatusListener } from './status-listener.ts';

/**
 * Signal forecasts are requested this long before the listening period ends, so that they are still
 * up to date when printed.
 */
const FORECAST_LEAD_MS = 500;

export interface Survey {
  readonly received: ReceivedStatuses;
  readonly warnings: readonly string[];
  /** Descriptions of the rejected messages, with the reasons. */
  readonly rejections: readonly string[];
  /** Names a cause that lies in the key, in case no node has responded. */
  readonly silenceAdvice?: string;
}

export interface SurveyOptions extends KeyOptions, NetworkOptions {
  readonly forMs: number;
}

/** Starts listening. The caller sends the request and closes the port. */
export const openSurvey = async (district: District, options: KeyOptions & NetworkOptions) => {
  const { discovery } = district;
  const keyring = loadKeyring(district.name, options.interface, options);
  const listener = new StatusListener(district.name, keyring);
  const transport = udpTcp({
    discovery,
    interface: options.interface,
    peers: options.peers,
    keys: keyring,
  });
  const port = await transport.open(listener).catch((error: Error) => {
    throw new OperatorError(error.message);
  });
  return { listener, port, keyring, request: announcementRequest(district, port.address) };
};

/**
 * Asks all nodes to send their discovery announcements and signal forecasts. Collects the responses
 * for `forMs` milliseconds, or until the process is interrupted.
 */
export const surveyNodes = async (district: District, options: SurveyOptions): Promise<Survey> => {
  const { listener, port, keyring, request } = await openSurvey(district, options);
  listener.sendRequest(port, request);
  await new Promise<void>((resolve) => {
    const { forMs } = options;
    const requestForecasts = () =>
      listener.sendRequest(port, { ...request, asks: false, forecast: true });
    setTimeout(requestForecasts, Math.max(0, forMs - FORECAST_LEAD_MS));
    setTimeout(resolve, forMs);
    onStopSignal(resolve);
  });
  await port.close();
  const warnings = isInsecure(options.interface, options) ? [INSECURE_WARNING] : [];
  const silenceAdvice = formatSilenceAdvice(keyring).trim();
  return {
    received: listener.received,
    warnings,
    rejections: listener.rejections(),
    silenceAdvice,
  };
};

/**
 * Builds a request for all nodes to announce themselves immediately. The sender identifies itself
 * as an `observer`, so that nodes do not add it to their member lists.
 */
const announcementRequest = (
  { name, timing, discovery }: District,
  address: Address,
): Only<Message, 'membership.announce'> => ({
  type: 'membership.announce',
  district: name,
  ...address,
  store: `status-${process.pid}`,
  phase: 'observer',
  asks: true,
  versions: [PROTOCOL_VERSION, PROTOCOL_VERSION],
  contract: contractDigest({ timing, discovery }),
  term: 0,
  alarms: true,
});
