/** Finds the Prometheus executables on `PATH`, if they are installed. */
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';

const onPath = (name: string): string | undefined =>
  (process.env['PATH'] ?? '')
    .split(delimiter)
    .map((folder) => join(folder, name))
    .find((path) => existsSync(path));

/** Path of `promtool`, which validates metrics and rules. */
export const promtool = onPath('promtool');
/** Path of the Prometheus server. */
export const prometheus = onPath('prometheus');

/** Runs `promtool` and returns its output. Throws with its error output if validation fails. */
export const runPromtool = (args: readonly string[], input = ''): string =>
  execFileSync(promtool ?? 'promtool', args, { input, encoding: 'utf8' });
