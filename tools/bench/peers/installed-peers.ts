/**
 * Detects which of the systems used for comparison are installed, and provides installation
 * instructions for the others.
 */
import { accessSync, constants } from 'node:fs';
import { delimiter, join } from 'node:path';
import { GO_SOURCES } from './go-program.ts';

/**
 * The programs and Go libraries that each system requires, and the Debian packages that provide
 * them.
 */
const PEERS = {
  etcd: {
    programs: ['etcd', 'go'],
    libraries: ['google.golang.org/grpc'],
    packages: 'etcd-server golang-go golang-google-grpc-dev',
  },
  Serf: { programs: ['serf'], libraries: [], packages: 'serf' },
  'hashicorp/raft': {
    programs: ['go'],
    libraries: ['github.com/hashicorp/raft-boltdb'],
    packages: 'golang-go golang-github-hashicorp-raft-boltdb-dev',
  },
} as const;

export type PeerName = keyof typeof PEERS;

const canAccess = (path: string, mode: number): boolean => {
  try {
    accessSync(path, mode);
    return true;
  } catch {
    return false;
  }
};

/**
 * True if all programs and libraries of a system are installed. `path` has the format of the `PATH`
 * environment variable.
 */
export const isInstalled = (name: PeerName, path = process.env['PATH'] ?? ''): boolean => {
  const { programs, libraries } = PEERS[name];
  const folders = path.split(delimiter).filter(Boolean);
  const hasProgram = (program: string) =>
    folders.some((folder) => canAccess(join(folder, program), constants.X_OK));
  const hasLibrary = (library: string) =>
    canAccess(join(GO_SOURCES, 'src', library), constants.R_OK);
  return programs.every(hasProgram) && libraries.every(hasLibrary);
};

/** Returns the note that is added to the results for a system that is not installed. */
export const formatInstallHint = (name: PeerName): string =>
  `${name} is not installed: apt-get install --no-install-recommends ${PEERS[name].packages}`;
