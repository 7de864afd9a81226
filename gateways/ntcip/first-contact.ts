/** Opens the SNMP session of `greenwave ntcip`, and explains why a controller does not answer. */
import { lookup } from 'node:dns/promises';
import { realClock } from '../../actors/bus/clock.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { ControllerError } from './controller/configuration.ts';
import { type Connection, connect } from './controller/connection.ts';
import { openRenewingSession } from './controller/renewing-session.ts';
import { RequestWindow } from './controller/request-window.ts';
import type { Session } from './controller/session.ts';
import { openSnmpSession } from './controller/snmp-session.ts';
import { type Credentials, type Endpoint, formatEndpoint } from './controller/snmp-settings.ts';

export interface ContactOptions {
  readonly endpoint: Endpoint;
  readonly credentials: Credentials;
  readonly timeoutMs: number;
  readonly hasControls: boolean;
  readonly report: (message: string) => void;
}

export type Contact = { readonly session: Session } & (
  | { readonly connection: Connection }
  | { readonly connection?: undefined; readonly problem: string }
);

/**
 * Connects to a controller. If it does not answer, the result has an open session and a `problem`.
 * Throws an `OperatorError` for everything that waiting cannot fix.
 */
export const contactController = async (options: ContactOptions): Promise<Contact> => {
  const { endpoint, credentials, timeoutMs, report } = options;
  const name = formatEndpoint(endpoint);
  let { address: host } = await lookup(endpoint.host).catch(() => {
    throw new OperatorError(
      `${endpoint.host} is not a known host; check the name, or use its IP address`,
    );
  });
  const open = (used: Credentials) => openSnmpSession({ ...endpoint, host }, used, timeoutMs);
  const openSession = () => {
    // A spare unit may have another address under the same name. The next session will use it.
    void lookup(endpoint.host).then(
      ({ address }) => {
        host = address;
      },
      () => {},
    );
    return credentials.version === '2c'
      ? withFallback(open(credentials), open({ ...credentials, version: '1' }), () =>
          report(`${name} does not answer SNMP version 2c; using version 1`),
        )
      : open(credentials);
  };
  const session = openRenewingSession(openSession, realClock.now);
  try {
    return { session, connection: await connect(new RequestWindow(session, realClock), options) };
  } catch (error) {
    if (error instanceof ControllerError && error.kind === 'timeout') {
      const secret = credentials.version === '3' ? 'the user and the passwords' : 'the community';
      const problem = `${name} does not answer; check ${secret}, and the port (Econolite controllers use 501), or raise --timeout`;
      return { session, problem };
    }
    session.close();
    if (!(error instanceof ControllerError)) throw error;
    throw new OperatorError(
      error.kind === 'refused'
        ? `${name} refuses to be read: ${error.message}; check the SNMP version and the credentials`
        : `${name} cannot be read as a signal controller: ${error.message}; check the address`,
    );
  }
};

/** The number of times that only version 1 must have answered before it is adopted. */
const FALLBACK_ANSWERS = 3;

/** Some controllers ignore version 2c. Until one version has answered, both are tried. */
const withFallback = (preferred: Session, fallback: Session, onFallback: () => void): Session => {
  let chosen: Session | undefined;
  let fallbackAnswers = 0;
  const isAnswered = (response: Awaited<ReturnType<Session['get']>>) =>
    !('error' in response) || response.error !== 'timeout';
  return {
    get: async (oids) => {
      if (chosen) return chosen.get(oids);
      const response = await preferred.get(oids);
      if (isAnswered(response)) {
        chosen ??= preferred;
        return response;
      }
      const second = await fallback.get(oids);
      if (isAnswered(second) && !chosen && ++fallbackAnswers >= FALLBACK_ANSWERS) {
        chosen = fallback;
        onFallback();
      }
      return second;
    },
    set: (assignments) => (chosen ?? preferred).set(assignments),
    close: () => {
      preferred.close();
      fallback.close();
    },
  };
};
