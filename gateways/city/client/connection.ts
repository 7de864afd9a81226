/**
 * Connects to a NATS server, reconnects indefinitely and explains why a connection fails. By
 * default, the NATS client stops after ten attempts or two refused logins, and reports no reason
 * while it retries.
 */
import { isIP } from 'node:net';
import { setTimeout as wait } from 'node:timers/promises';
import {
  type ConnectionOptions,
  connect,
  errors,
  type NatsConnection,
} from '@nats-io/transport-node';
import { readInputFile } from '../../../runtime/files/file-content.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import { createAuthenticator } from './credentials.ts';

/** While the client reconnects, a separate connection attempt finds the reason at this interval. */
const DIAGNOSIS_INTERVAL_MS = 5_000;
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

/** The IP address in a server URL, or undefined if the URL has a host name. */
const addressOf = (url: string): string | undefined => {
  const host = new URL(url).hostname.replace(/^\[|\]$/g, '');
  return isIP(host) === 0 ? undefined : host;
};

const loadTlsOptions = ({ nats, natsCa, natsCert, natsCertKey }: NatsOptions) => {
  const host = addressOf(nats);
  return {
    // The client passes no server name for an IP address. Node.js then checks the certificate
    // against `host`, which defaults to localhost.
    ...(host !== undefined && { host }),
    ...(natsCa !== undefined && { ca: readInputFile(natsCa).toString() }),
    ...(natsCert !== undefined && { cert: readInputFile(natsCert).toString() }),
    ...(natsCertKey !== undefined && { key: readInputFile(natsCertKey).toString() }),
  };
};

/** Throws `OperatorError` if a file cannot be read. */
const loadSettings = (options: NatsOptions, name: string): ConnectionOptions => {
  const { nats, natsCreds, natsCa, natsCert, natsCertKey } = options;
  if ((natsCert === undefined) !== (natsCertKey === undefined))
    throw new OperatorError('--nats-cert and --nats-cert-key must be used together');
  const requiresTls = natsCa !== undefined || natsCert !== undefined || nats.startsWith('tls:');
  return {
    servers: nats,
    name,
    ...(requiresTls && { tls: loadTlsOptions(options) }),
    ...(natsCreds !== undefined && { authenticator: createAuthenticator(natsCreds) }),
    maxReconnectAttempts: -1,
    ignoreAuthErrorAbort: true,
    reconnectTimeWait: RECONNECT_DELAY_MS,
    pingInterval: PING_INTERVAL_MS,
    maxPingOut: 2,
  };
};

/** The Node.js error code of a failed connection, such as `CERT_HAS_EXPIRED`. */
const codeOf = (error: Error): string => {
  const { code } = (error.cause ?? error) as { code?: unknown };
  return typeof code === 'string' ? code : '';
};
const WRONG_HOST = 'ERR_TLS_CERT_ALTNAME_INVALID';

/**
 * Makes one connection attempt. The client switches to TLS if the server offers it, but accepts
 * the address to check only together with a demand for TLS, so that case needs a second attempt.
 */
const dial = async (options: NatsOptions, settings: ConnectionOptions): Promise<NatsConnection> => {
  if (settings.tls || addressOf(options.nats) === undefined) return connect(settings);
  try {
    const connection = await connect(settings);
    if (!connection.info?.tls_required && !connection.info?.tls_available) return connection;
    await connection.close();
  } catch (error) {
    if (codeOf(error as Error) !== WRONG_HOST) throw error;
  }
  return connect({ ...settings, tls: loadTlsOptions(options) });
};

const describeFailure = (error: Error, { natsCreds }: NatsOptions): string => {
  const code = codeOf(error);
  const message = error.message.trim();
  if (error instanceof errors.AuthorizationError) {
    return natsCreds === undefined
      ? 'the login was refused; pass a file with USER:PASSWORD to --nats-creds'
      : `the login was refused; check the credentials in ${natsCreds}`;
  }
  if (code === WRONG_HOST)
    return `its TLS certificate is for another host (${message}); use a name that the certificate lists`;
  if (/SELF_SIGNED|UNABLE_TO_(VERIFY|GET_ISSUER)/.test(code))
    return `its TLS certificate is not trusted (${message}); pass the CA certificate to --nats-ca`;
  if (/^CERT_/.test(code))
    return `its TLS certificate is invalid (${message}); check the certificate and this host’s clock`;
  if (/ALERT_(BAD_CERTIFICATE|CERTIFICATE|UNKNOWN_CA)/.test(code))
    return 'it requires a TLS client certificate that it trusts; check --nats-cert and --nats-cert-key';
  if (/^ERR_(SSL|OSSL|TLS)/.test(code)) return `TLS failed (${message})`;
  if (message.includes("does not support 'tls'"))
    return 'it does not offer TLS; enable TLS on the server, or use nats:// without --nats-ca';
  return message;
};

/** Makes one connection attempt. Throws `OperatorError` with the reason and the remedy. */
const open = (options: NatsOptions, settings: ConnectionOptions): Promise<NatsConnection> =>
  dial(options, settings).catch((error: Error) => {
    throw new OperatorError(
      `cannot connect to the NATS server ${options.nats}: ${describeFailure(error, options)}`,
    );
  });

/** Connects a short-lived command. Throws `OperatorError` if the first attempt fails. */
export const connectToNats = async (
  options: NatsOptions,
  { name }: { name: string },
): Promise<NatsConnection> => open(options, loadSettings(options, name));

interface ServiceOptions {
  readonly name: string;
  /** Called once for each new reason why there is no connection, and with undefined on success. */
  readonly onStatus: (problem: string | undefined) => void;
}

/**
 * Connects a long-running process, and resolves on the first successful attempt. Throws
 * `OperatorError` only if a file cannot be read.
 */
export const connectPersistently = async (
  options: NatsOptions,
  { name, onStatus }: ServiceOptions,
): Promise<NatsConnection> => {
  const settings = loadSettings(options, name);
  let lastProblem: string | undefined = '';
  const report = (problem?: string) => {
    if (problem !== lastProblem) onStatus(problem);
    lastProblem = problem;
  };
  for (;;) {
    const result = await open(options, settings).catch((error: Error) => error.message);
    if (typeof result !== 'string') {
      report();
      void monitor(result, { options, settings, report });
      return result;
    }
    report(result);
    await wait(RECONNECT_DELAY_MS);
  }
};

interface MonitorOptions {
  readonly options: NatsOptions;
  readonly settings: ConnectionOptions;
  readonly report: (problem?: string) => void;
}

/** Reports each disconnection, the reason why reconnecting fails, and the recovery. */
const monitor = async (
  connection: NatsConnection,
  { options, settings, report }: MonitorOptions,
): Promise<void> => {
  let timer: NodeJS.Timeout | undefined;
  const diagnose = () =>
    open(options, { ...settings, reconnect: false, timeout: DIAGNOSIS_INTERVAL_MS }).then(
      (probe) => probe.close(),
      (error: Error) => timer && report(error.message),
    );
  for await (const { type } of connection.status()) {
    if (type === 'disconnect' && !timer) {
      timer = setInterval(diagnose, DIAGNOSIS_INTERVAL_MS);
      report(`connection lost to the NATS server ${options.nats}`);
    } else if (type === 'reconnect') {
      clearInterval(timer);
      timer = undefined;
      report();
    }
  }
  clearInterval(timer);
};

/** Calls `listener` after each reconnection. The server may have restarted with another store. */
export const onReconnect = async (
  connection: NatsConnection,
  listener: () => void,
): Promise<void> => {
  for await (const { type } of connection.status()) if (type === 'reconnect') listener();
};
