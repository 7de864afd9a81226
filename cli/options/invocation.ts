/** Derives from a command line what a suggested command must repeat to reach the same district. */
import type { Invocation } from '../../protocol/suggested-command.ts';
import { shippedDistrict } from '../../runtime/files/district-file.ts';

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

export const readInvocation = (file: string | undefined, options: object): Invocation => {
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
  };
};
