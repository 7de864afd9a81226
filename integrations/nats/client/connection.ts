/**
 * Connects to a NATS server, and stays connected: the client gives up after ten attempts unless it is
 * told not to.
 */
import {
  type ConnectionOptions,
  connect,
  credsAuthenticator,
  type NatsConnection,
} from '@nats-io/transport-node';
import { contentOf } from '../../../runtime/files/file-content.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';

/** The pause between two attempts to connect. In milliseconds. */
const AGAIN_MS = 2_000;
/** How often the server has to answer. Leaf links are often slow to notice that they are cut. */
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
 * Resolves when the server is reached for the first time. `isPatient`: it may come later, so there is
 * no limit; otherwise an `OperatorError` says why not.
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
    throw new OperatorError(`the NATS server ${nats} is not reached: ${(error as Error).message}`);
  }
};
