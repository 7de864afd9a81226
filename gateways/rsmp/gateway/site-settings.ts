/** Validates the options of the RSMP gateway, and converts them to the settings of its sites. */

import { join } from 'node:path';
import type { ConnectionOptions } from 'node:tls';
import type { Intersection } from '../../../protocol/district/district.ts';
import { numbersOf } from '../../../protocol/district/numbers.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { latchFolder } from '../../../runtime/district/io/disk-latch.ts';
import { readInputFile } from '../../../runtime/files/file-content.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import { prepareStateFolder } from '../../../runtime/files/state-folder.ts';
import { commands } from '../exchange-list/commands.ts';
import { statuses } from '../exchange-list/statuses.ts';
import {
  CORE_VERSIONS,
  type CoreVersion,
  parseSxlVersion,
  SXL_VERSIONS,
  type SxlVersion,
} from '../exchange-list/versions.ts';
import type { SessionTiming } from '../session/session.ts';
import type { AlarmInput } from './alarm-inputs.ts';
import { deriveDetectorLogics } from './detectors.ts';
import { deriveInputs } from './inputs.ts';
import { SecurityCodes } from './security-codes.ts';
import { assertUniqueSiteIds } from './site-names.ts';

/** Maximum number of supervisors. The SXL requires at least three. */
const SUPERVISORS_MAX = 8;

interface Address {
  readonly host: string;
  readonly port: number;
}

export interface Supervisor extends Address {
  /** The address as `HOST:PORT`, which identifies the supervisor in logs and in the audit history. */
  readonly name: string;
  readonly tls?: ConnectionOptions;
}

export interface SiteSettings {
  readonly district: District;
  readonly siteId: string;
  readonly sxlVersion: SxlVersion;
  readonly coreVersions: readonly CoreVersion[];
  /** The first supervisor is the primary one. */
  readonly supervisors: readonly Supervisor[];
  readonly timing: SessionTiming;
  readonly maxReconnectDelayMs: number;
  /** True if the primary supervisor's watchdog messages set the site's clock. */
  readonly syncsClock: boolean;
  /** Codes of the commands that the supervisors may send. */
  readonly allowed: ReadonlySet<string>;
  /** If set, all commands are rejected with this reason. */
  readonly onlyReads?: string;
  readonly codes: SecurityCodes | undefined;
  readonly forcedMs: number;
  readonly alarmInputs: readonly AlarmInput[];
  readonly bufferedStatuses: ReadonlySet<string>;
  /** Directory for state that must survive a restart. */
  readonly state?: string;
  /** Called with each site event that is logged for operators. */
  readonly onEvent: (intersection: string, event: SiteEvent) => void;
}

export interface SiteEvent {
  readonly event: 'connected' | 'disconnected' | 'refused' | 'ordered';
  readonly site: string;
  readonly text: string;
  /** The supervisor that the event concerns. */
  readonly supervisor?: string;
}

export const isReadOnly = ({ onlyReads, allowed }: SiteSettings): boolean =>
  onlyReads !== undefined || allowed.size === 0;

export interface SiteOptions {
  /** The supervisors, the primary one first. */
  readonly supervisor: readonly Address[];
  /** Pattern from which the site ids are built. */
  readonly siteId: string;
  /** The version of the signal exchange list, and the newest core version to offer. */
  readonly sxl: string;
  readonly core?: string;
  /** The command codes that the supervisor may use, or `all`. */
  readonly allow: readonly string[];
  /** If true, commands from the supervisor are accepted on connections without TLS. */
  readonly insecure?: true;
  /** The path of the file with the security codes. */
  readonly codes?: string;
  /** How long inputs and detectors stay forced, in minutes. */
  readonly forcedFor: number;
  readonly alarmInput: readonly AlarmInput[];
  readonly syncClock?: true;
  /** The status codes to buffer while the connection is down, or `all`. */
  readonly keep: readonly string[];
  /** The directory for state that survives a restart. */
  readonly state?: string;
  /** The paths of the TLS files. */
  readonly ca?: string;
  readonly cert?: string;
  readonly certKey?: string;
  /** The watchdog interval, the acknowledgement timeout and the longest reconnect delay, in seconds. */
  readonly watchdog: number;
  readonly acknowledge: number;
  readonly reconnect: number;
}

/** Gateways for different supervisors serve the same sites, and must not share their buffers. */
const locateDefaultState = (district: District, [primary]: readonly Address[]): string =>
  join(`${latchFolder(district)}.rsmp`, encodeURIComponent(`${primary?.host}:${primary?.port}`));

export const READ_ONLY_REASON = 'without TLS the supervisor has read-only access';

/**
 * Validates the gateway's options, and throws an `OperatorError` for an invalid one. Calls
 * `onUnencrypted` if supervisor commands are allowed but TLS is not configured. In that case the
 * sites reject commands unless `insecure` is set.
 */
export const resolveSiteSettings = (
  district: District,
  options: SiteOptions & { readonly intersections: readonly Intersection[] },
  onUnencrypted: () => void,
): Omit<SiteSettings, 'onEvent'> => {
  const { sxl, core, siteId, supervisor, allow, codes, insecure, keep } = options;
  const sxlVersion = parseSxlVersion(sxl);
  if (!sxlVersion)
    throw new OperatorError(
      `unknown --sxl version ${sxl}; supported versions: ${SXL_VERSIONS.join(', ')}`,
    );
  const newest = CORE_VERSIONS.findIndex((known) => known === (core ?? CORE_VERSIONS.at(-1)));
  if (newest < 0) {
    throw new OperatorError(
      `unknown --core version ${core}; supported versions: ${CORE_VERSIONS.join(', ')}`,
    );
  }
  assertUniqueSiteIds(siteId, district.name, numbersOf(district));
  for (const one of options.intersections) assertAlarmInputs(options.alarmInput, district, one);
  const tls = buildTlsOptions(options);
  const allowed = new Set(allow.includes('all') ? Object.keys(commands) : allow);
  const isUnencrypted = allowed.size > 0 && !tls;
  if (isUnencrypted) onUnencrypted();
  const state = options.state ?? locateDefaultState(district, supervisor);
  const folderError = prepareStateFolder(state);
  if (folderError !== undefined) throw new OperatorError(folderError);
  return {
    district,
    siteId,
    sxlVersion,
    supervisors: resolveSupervisors(supervisor, tls),
    allowed,
    coreVersions: CORE_VERSIONS.slice(0, newest + 1),
    syncsClock: options.syncClock === true,
    alarmInputs: options.alarmInput,
    ...(isUnencrypted && !insecure && { onlyReads: READ_ONLY_REASON }),
    timing: { acknowledgeMs: options.acknowledge * 1000, watchdogMs: options.watchdog * 1000 },
    maxReconnectDelayMs: options.reconnect * 1000,
    codes: codes === undefined ? undefined : new SecurityCodes(codes),
    forcedMs: options.forcedFor * 60_000,
    bufferedStatuses: new Set(keep.includes('all') ? Object.keys(statuses) : keep),
    state,
  };
};

const resolveSupervisors = (
  addresses: readonly Address[],
  tls: ConnectionOptions | undefined,
): Supervisor[] => {
  if (addresses.length > SUPERVISORS_MAX) {
    throw new OperatorError(`--supervisor can be given at most ${SUPERVISORS_MAX} times`);
  }
  const supervisors = addresses.map(({ host, port }) => ({
    host,
    port,
    name: host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`,
    ...(tls && { tls: { ...tls, servername: serverName(host) } }),
  }));
  const repeated = supervisors.find(
    ({ name }, k) => supervisors.findIndex((one) => one.name === name) < k,
  );
  if (repeated) throw new OperatorError(`--supervisor ${repeated.name} is given twice; remove one`);
  return supervisors;
};

const assertAlarmInputs = (
  alarmInputs: readonly AlarmInput[],
  district: District,
  intersection: Intersection,
): void => {
  const numbers = numbersOf(district).intersections.get(intersection.id);
  if (!numbers) return;
  const detectors = deriveDetectorLogics(intersection, numbers).map(({ number }) => number);
  for (const { input, detector } of alarmInputs) {
    const option = `--alarm-input ${input}=${detector}`;
    const used = deriveInputs(numbers).find(({ number }) => number === input);
    if (used) {
      throw new OperatorError(
        `${option}: input ${input} of ${intersection.id} is ${used.of}; choose an unused input`,
      );
    }
    if (!detectors.includes(detector)) {
      throw new OperatorError(
        `${option}: ${intersection.id} has no detector logic ${detector}; it has ${detectors.join(', ') || 'none'}`,
      );
    }
  }
};

const buildTlsOptions = ({ ca, cert, certKey }: SiteOptions): ConnectionOptions | undefined => {
  if (ca === undefined) {
    if (cert === undefined && certKey === undefined) return undefined;
    throw new OperatorError('--cert and --cert-key require --ca, which enables TLS');
  }
  return {
    ca: readInputFile(ca),
    minVersion: 'TLSv1.2',
    ...(cert !== undefined && { cert: readInputFile(cert) }),
    ...(certKey !== undefined && { key: readInputFile(certKey) }),
  };
};

/** Returns the TLS server name (SNI), which must be empty for an IP address. */
const serverName = (host: string): string => (/^[\d.]+$|:/.test(host) ? '' : host);
