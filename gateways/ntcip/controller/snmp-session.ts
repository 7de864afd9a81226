/** Implements `Session` with `net-snmp`, for SNMP versions 1, 2c and 3. */
import snmp from 'net-snmp';
import type { Failure, Session, Value } from './session.ts';
import type { Credentials, Endpoint, User } from './snmp-settings.ts';

/** Opens a session. `endpoint.host` must be an IP address, to avoid a DNS query per request. */
export const openSnmpSession = (
  { host, port }: Endpoint,
  credentials: Credentials,
  timeoutMs: number,
): Session => {
  const transport = host.includes(':') ? ('udp6' as const) : ('udp4' as const);
  const options = { port, transport, retries: 0, timeout: timeoutMs };
  const session =
    credentials.version === '3'
      ? snmp.createV3Session(host, toSnmpUser(credentials.user), options)
      : snmp.createSession(host, credentials.community, {
          ...options,
          version: credentials.version === '1' ? snmp.Version1 : snmp.Version2c,
        });
  // A datagram that cannot be decoded is dropped, and its request times out.
  session.on('error', () => {});
  return {
    get: (oids) =>
      new Promise((resolve) => {
        session.get([...oids], (error, varbinds = []) => {
          if (error) return resolve(toFailure(error));
          resolve(oids.map((oid, k) => toValue(oid, varbinds[k])));
        });
      }),
    set: (assignments) =>
      new Promise((resolve) => {
        const request = assignments.map((one) => ({ ...one, type: snmp.ObjectType.Integer }));
        session.set(request, (error, varbinds = []) => {
          if (error) return resolve(toFailure(error));
          const rejected = varbinds.find((varbind) => snmp.isVarbindError(varbind));
          resolve(rejected && { error: 'noSuchName', message: snmp.varbindError(rejected) });
        });
      }),
    close: () => void session.close(),
  };
};

const toSnmpUser = ({ name, authentication, privacy }: User): snmp.User => ({
  name,
  level: privacy ? snmp.SecurityLevel.authPriv : snmp.SecurityLevel.authNoPriv,
  authProtocol: snmp.AuthProtocols[authentication.protocol],
  authKey: authentication.password,
  ...(privacy && { privProtocol: snmp.PrivProtocols[privacy.protocol], privKey: privacy.password }),
});

/** Some agents report a missing object in this way even in version 1. */
const toValue = (oid: string, varbind: snmp.Varbind | undefined): Value | undefined => {
  if (varbind?.oid !== oid || snmp.isVarbindError(varbind)) return undefined;
  const { value } = varbind;
  return typeof value === 'number' || value instanceof Uint8Array ? value : undefined;
};

const toFailure = (error: Error & { status?: number; code?: unknown }): Failure => {
  const { name, message, status, code } = error;
  // A system error, such as an unreachable network, is as transient as a lost datagram.
  if (name === 'RequestTimedOutError' || typeof code === 'string') {
    return { error: 'timeout', message };
  }
  if (status === snmp.ErrorStatus.TooBig) return { error: 'tooBig', message };
  if (status === snmp.ErrorStatus.NoSuchName) return { error: 'noSuchName', message };
  // The library's message for a wrong community quotes the community.
  if (message.startsWith('Community')) {
    return { error: 'refused', message: 'the response has another community' };
  }
  return { error: 'refused', message };
};
