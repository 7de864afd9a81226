/** Compiles the Go helper programs in this directory against libraries from Debian packages. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { createTempFolder } from '../processes/scratch.ts';

/** Directory in which Debian packages install the sources of Go libraries. */
export const GO_SOURCES = '/usr/share/gocode';

/** Build directory. All programs share it, so that they share Go's build cache. */
let folder: string | undefined;

const compile = async (name: string): Promise<string> => {
  folder ??= createTempFolder(true);
  const program = join(folder, name);
  // With modules disabled, Go uses only installed sources and downloads nothing.
  const settings = { GO111MODULE: 'off', GOPATH: GO_SOURCES, GOCACHE: join(folder, 'cache') };
  const env = { PATH: process.env['PATH'], ...settings };
  const sources = [join(import.meta.dirname, `${name}.go`), join(import.meta.dirname, 'load.go')];
  await promisify(execFile)('go', ['build', '-o', program, ...sources], { env });
  return program;
};

const compiled = new Map<string, Promise<string>>();

/** Compiles a program on first use and returns the path of the executable. */
export const buildGoProgram = (name: 'raft-node' | 'etcd-client'): Promise<string> => {
  return compiled.getOrInsertComputed(name, () => compile(name));
};
