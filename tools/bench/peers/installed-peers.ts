/**
 * Detects which of the systems used for comparison are installed, and provides installation
 * instructions for the others.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { findExecutable } from '../../../runtime/files/executables.ts';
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

/**
 * True if all programs and libraries of a system are installed. `path` has the format of the `PATH`
 * environment variable.
 */
export const isInstalled = (name: PeerName, path = process.env['PATH'] ?? ''): boolean => {
  const { programs, libraries } = PEERS[name];
  const hasProgram = (program: string) => findExecutable(program, path) !== undefined;
  const hasLibrary = (library: string) => existsSync(join(GO_SOURCES, 'src', library));
  return programs.every(hasProgram) && libraries.every(hasLibrary);
};

/** Returns the note that is added to the results for a system that is not installed. */
export const formatInstallHint = (name: PeerName): string =>
  `${name} is not installed: apt-get install --no-install-recommends ${PEERS[name].packages}`;
