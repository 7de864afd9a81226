/** Compiles the small Go programs of this folder. Their libraries are Debian's packages. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { newFolder } from '../processes/scratch.ts';

/** Where Debian's packages keep the sources of libraries. */
export const GO_SOURCES = '/usr/share/gocode';

/** From `dist/tools/bench/peers/`. */
const HERE = fileURLToPath(new URL('../../../../tools/bench/peers/', import.meta.url));

/** All programs share what Go keeps of their libraries. */
let folder: string | undefined;

const compile = async (name: string): Promise<string> => {
  folder ??= newFolder(true);
  const program = join(folder, name);
  // With modules off, Go reads installed sources alone and downloads nothing.
  const settings = { GO111MODULE: 'off', GOPATH: GO_SOURCES, GOCACHE: join(folder, 'cache') };
  const env = { PATH: process.env['PATH'], ...settings };
  const sources = [join(HERE, `${name}.go`), join(HERE, 'load.go')];
  await promisify(execFile)('go', ['build', '-o', program, ...sources], { env });
  return program;
};

const compiled = new Map<string, Promise<string>>();

/** The path of a program, which is compiled once in a run. */
export const goProgram = (name: 'raft-node' | 'etcd-client'): Promise<string> => {
  const known = compiled.get(name) ?? compile(name);
  compiled.set(name, known);
  return known;
};
