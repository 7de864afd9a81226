/** Validates the options of the RSMP gateway, and converts them to the settings of its sites. */

import type { ConnectionOptions } from 'node:tls';
import { numbersOf } from '../../../protocol/district/numbers.ts';
import type { District } from '../../../protocol/district/whole-district.ts';
import { contentOf } from '../../../runtime/files/file-content.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import { folderTrouble } from '../../../runtime/files/system-errors.ts';
import { commands } from '../exchange-list/commands.ts';
import { CORE_VERSIONS, LIST_VERSIONS, listVersionOf } from '../exchange-list/versions.ts';
import { SecurityCodes } from './security-codes.ts';
import { assertDistinct } from './site-names.ts';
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
  /** Accepts commands without TLS. */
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

export const ONLY_READS = 'without TLS the supervisor has read-only access';

/**
 * Throws an `OperatorError` for an invalid option. Calls `onUnencrypted` if commands are allowed
 * but TLS is not configured; the sites then reject them unless `insecure` is set.
 */
export const resolveSiteSettings = (
  district: District,
  options: SiteOptions,
  onUnencrypted: () => void,
): Omit<SiteSettings, 'onEvent'> => {
  const { sxl, core, siteId, supervisor, allow, codes, insecure, keep, state } = options;
  const list = listVersionOf(sxl);
  if (!list)
    throw new OperatorError(
      `unknown --sxl version ${sxl}; supported versions: ${LIST_VERSIONS.join(', ')}`,
    );
  const newest = CORE_VERSIONS.findIndex((known) => known === (core ?? CORE_VERSIONS.at(-1)));
  if (newest < 0) {
    throw new OperatorError(
      `unknown --core version ${core}; supported versions: ${CORE_VERSIONS.join(', ')}`,
    );
  }
  assertDistinct(siteId, district.name, numbersOf(district));
  const tls = tlsOf(options);
  const allowed = new Set(allow.includes('all') ? Object.keys(commands) : allow);
  const isOpen = allowed.size > 0 && !tls;
  if (isOpen) onUnencrypted();
  const trouble = state === undefined ? undefined : folderTrouble(state, 0o700);
  if (trouble !== undefined) throw new OperatorError(trouble);
  return {
    district,
    siteId,
    list,
    ...supervisor,
    allowed,
    cores: CORE_VERSIONS.slice(0, newest + 1),
    ...(tls && { tls }),
    ...(isOpen && !insecure && { onlyReads: ONLY_READS }),
    timing: { acknowledgeMs: options.acknowledge * 1000, watchdogMs: options.watchdog * 1000 },
    againMsMax: options.reconnect * 1000,
    codes: codes === undefined ? undefined : new SecurityCodes(codes),
    forcedMs: options.forcedFor * 60_000,
    kept: new Set(keep),
    ...(state !== undefined && { state }),
  };
};

const tlsOf = ({ ca, cert, certKey, supervisor }: SiteOptions): ConnectionOptions | undefined => {
  if (ca === undefined) {
    if (cert === undefined && certKey === undefined) return undefined;
    throw new OperatorError('--cert and --cert-key require --ca, which enables TLS');
  }
  return {
    ca: contentOf(ca),
    minVersion: 'TLSv1.2',
    servername: serverName(supervisor.host),
    ...(cert !== undefined && { cert: contentOf(cert) }),
    ...(certKey !== undefined && { key: contentOf(certKey) }),
  };
};

/** Returns the TLS server name (SNI), which must be empty for an IP address. */
const serverName = (host: string): string => (/^[\d.]+$|:/.test(host) ? '' : host);
