/**
 * Connects to a NATS server and reconnects indefinitely. By default, the NATS client stops
 * reconnecting after ten attempts.
 */
import {
  type ConnectionOptions,
  connect,
  credsAuthenticator,
  type NatsConnection,
} from '@nats-io/transport-node';
import { readInputFile } from '../../../runtime/files/file-content.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';

const RECONNECT_DELAY_MS = 2_000;
/**
 * Interval between pings to the server. Leaf node links are often slow to detect a disconnection.
 */
const PING_INTERVAL_MS = 10_000;

/** The URL of a NATS server, and the paths of the credentials and TLS files to connect with. */
export interface NatsOptions {
  readonly nats: string;
  readonly natsCreds?: string;
  readonly natsCa?: string;
  readonly natsCert?: string;
  readonly natsCertKey?: string;
}

const loadTlsOptions = ({
  nats,
  natsCa,
  natsCert,
  natsCertKey,
}: NatsOptions): ConnectionOptions => {
  if (natsCa === undefined && natsCert === undefined && !nats.startsWith('tls:')) return {};
  return {
    tls: {
      ...(natsCa !== undefined && { ca: readInputFile(natsCa).toString() }),
      ...(natsCert !== undefined && { cert: readInputFile(natsCert).toString() }),
      ...(natsCertKey !== undefined && { key: readInputFile(natsCertKey).toString() }),
    },
  };
};

/**
 * Connects to the server and resolves on the first successful connection. With `waitsForServer`,
 * retries without a timeout; otherwise throws `OperatorError` if the server is unreachable.
 */
export const connectToNats = async (
  options: NatsOptions,
  { name, waitsForServer = false }: { name: string; waitsForServer?: boolean },
): Promise<NatsConnection> => {
  const { nats, natsCreds } = options;
  const settings: ConnectionOptions = {
    servers: nats,
    name,
    ...loadTlsOptions(options),
    ...(natsCreds !== undefined && { authenticator: credsAuthenticator(readInputFile(natsCreds)) }),
    maxReconnectAttempts: -1,
    reconnectTimeWait: RECONNECT_DELAY_MS,
    waitOnFirstConnect: waitsForServer,
    pingInterval: PING_INTERVAL_MS,
    maxPingOut: 2,
  };
  try {
    return await connect(settings);
  } catch (error) {
    throw new OperatorError(
      `cannot connect to the NATS server ${nats}: ${(error as Error).message}`,
    );
  }
};
