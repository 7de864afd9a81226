/** Prometheus's own programs, where they are installed. */
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';

const onPath = (name: string): string | undefined =>
  (process.env['PATH'] ?? '')
    .split(delimiter)
    .map((folder) => join(folder, name))
    .find((path) => existsSync(path));

/** Checks metrics and rules. */
export const promtool = onPath('promtool');
/** The server. */
export const prometheus = onPath('prometheus');

/** What `promtool` prints. Throws with its complaints when it finds a mistake. */
export const runPromtool = (args: readonly string[], input = ''): string =>
  execFileSync(promtool ?? 'promtool', args, { input, encoding: 'utf8' });
