/** Derives from a command line what a suggested command must repeat to reach the same district. */

import { existsSync } from 'node:fs';
import { cabinetSocket } from '../../cabinet/host/address.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import type { Invocation } from '../../protocol/suggested-command.ts';
import { shippedDistrict } from '../../runtime/district/files/district-file.ts';
import { quoteLocalArgument } from '../../runtime/io/local-command.ts';

const REPEATED_OPTIONS = [
  'interface',
  'peers',
  'keyFile',
  'insecure',
  'nats',
  'natsCreds',
  'natsCa',
  'natsCert',
  'natsCertKey',
  'socket',
];

/** @param district If it is given, a cabinet counts as local if its lamp driver has a socket on this host. */
export const readInvocation = (
  file: string | undefined,
  options: object,
  district?: District,
): Invocation => {
  const entries = Object.entries(options).flatMap(([name, value]) => {
    if (!REPEATED_OPTIONS.includes(name) || !value || `${value}` === '') return [];
    if (name === 'interface' && value === '127.0.0.1') return [];
    const flag = `--${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
    // A server's URL may contain a password.
    const text = name === 'nats' && /@/.test(value) ? 'URL' : `${value}`;
    return [[flag, value === true || text] as const];
  });
  const isLocal = !entries.some(([flag]) => ['--interface', '--peers', '--nats'].includes(flag));
  return {
    file: file === shippedDistrict ? undefined : file,
    options: Object.fromEntries(entries),
    isLocal,
    hasCabinet: (id) => district !== undefined && existsSync(cabinetSocket(district, id)),
    quote: quoteLocalArgument,
  };
};
