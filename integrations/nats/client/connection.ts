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
import { contentOf } from '../../../runtime/files/file-content.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';

const AGAIN_MS = 2_000;
/**
 * Interval between pings to the server. Leaf node links are often slow to detect a disconnection.
 */
const PING_MS = 10_000;

/** The URL of a NATS server, and the paths of the credentials and TLS files to connect with. */
export interface NatsOptions {
  readonly nats: string;
  readonly natsCreds?: string;
  readonly natsCa?: string;
  readonly natsCert?: string;
  readonly natsCertKey?: string;
}

const tlsOf = ({ nats, natsCa, natsCert, natsCertKey }: NatsOptions): ConnectionOptions => {
  if (natsCa === undefined && natsCert === undefined && !nats.startsWith('tls:')) return {};
  return {
    tls: {
      ...(natsCa !== undefined && { ca: contentOf(natsCa).toString() }),
      ...(natsCert !== undefined && { cert: contentOf(natsCert).toString() }),
      ...(natsCertKey !== undefined && { key: contentOf(natsCertKey).toString() }),
    },
  };
};

/**
 * Connects to the server and resolves on the first successful connection. With `waitsForServer`,
 * retries without a timeout; otherwise throws `OperatorError` if the server is unreachable.
 */
export const connectToNats = async (
  options: NatsOptions,
  { name, isPatient = false }: { name: string; isPatient?: boolean },
): Promise<NatsConnection> => {
  const { nats, natsCreds } = options;
  const settings: ConnectionOptions = {
    servers: nats,
    name,
    ...tlsOf(options),
    ...(natsCreds !== undefined && { authenticator: credsAuthenticator(contentOf(natsCreds)) }),
    maxReconnectAttempts: -1,
    reconnectTimeWait: AGAIN_MS,
    waitOnFirstConnect: isPatient,
    pingInterval: PING_MS,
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
