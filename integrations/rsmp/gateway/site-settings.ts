/** Validates the options of the RSMP gateway, and converts them to the settings of its sites. */

import type { ConnectionOptions } from 'node:tls';
import { numbersOf } from '../../../protocol/district/numbers.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { readInputFile } from '../../../runtime/files/file-content.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import { checkWritableFolder } from '../../../runtime/files/system-errors.ts';
import { commands } from '../exchange-list/commands.ts';
import { CORE_VERSIONS, parseSxlVersion, SXL_VERSIONS } from '../exchange-list/versions.ts';
import { SecurityCodes } from './security-codes.ts';
import { assertUniqueSiteIds } from './site-names.ts';
import type { SiteSettings } from './site-runner.ts';

export interface SiteOptions {
  readonly supervisor: { readonly host: string; readonly port: number };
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
  /** The status codes to buffer while the connection is down. */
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

export const READ_ONLY_REASON = 'without TLS the supervisor has read-only access';

/**
 * Validates the gateway's options, and throws an `OperatorError` for an invalid one. Calls
 * `onUnencrypted` if supervisor commands are allowed but TLS is not configured. In that case the
 * sites reject commands unless `insecure` is set.
 */
export const resolveSiteSettings = (
  district: District,
  options: SiteOptions,
  onUnencrypted: () => void,
): Omit<SiteSettings, 'onEvent'> => {
  const { sxl, core, siteId, supervisor, allow, codes, insecure, keep, state } = options;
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
  const tls = buildTlsOptions(options);
  const allowed = new Set(allow.includes('all') ? Object.keys(commands) : allow);
  const isUnencrypted = allowed.size > 0 && !tls;
  if (isUnencrypted) onUnencrypted();
  const folderError = state === undefined ? undefined : checkWritableFolder(state, 0o700);
  if (folderError !== undefined) throw new OperatorError(folderError);
  return {
    district,
    siteId,
    sxlVersion,
    ...supervisor,
    allowed,
    coreVersions: CORE_VERSIONS.slice(0, newest + 1),
    ...(tls && { tls }),
    ...(isUnencrypted && !insecure && { onlyReads: READ_ONLY_REASON }),
    timing: { acknowledgeMs: options.acknowledge * 1000, watchdogMs: options.watchdog * 1000 },
    maxReconnectDelayMs: options.reconnect * 1000,
    codes: codes === undefined ? undefined : new SecurityCodes(codes),
    forcedMs: options.forcedFor * 60_000,
    bufferedStatuses: new Set(keep),
    ...(state !== undefined && { state }),
  };
};

const buildTlsOptions = ({
  ca,
  cert,
  certKey,
  supervisor,
}: SiteOptions): ConnectionOptions | undefined => {
  if (ca === undefined) {
    if (cert === undefined && certKey === undefined) return undefined;
    throw new OperatorError('--cert and --cert-key require --ca, which enables TLS');
  }
  return {
    ca: readInputFile(ca),
    minVersion: 'TLSv1.2',
    servername: serverName(supervisor.host),
    ...(cert !== undefined && { cert: readInputFile(cert) }),
    ...(certKey !== undefined && { key: readInputFile(certKey) }),
  };
};

/** Returns the TLS server name (SNI), which must be empty for an IP address. */
const serverName = (host: string): string => (/^[\d.]+$|:/.test(host) ? '' : host);
