/** Identifies what decides the result of a run, so that a stored run is reused only if that is equal. */
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { resolvePackagePath } from '../../../runtime/files/installation.ts';
import { computeDigest } from '../run-cache.ts';

const readFolder = (folder: string, extension = ''): string =>
  readdirSync(folder)
    .filter((name) => name.endsWith(extension))
    .sort()
    .map((name) => readFileSync(join(folder, name), 'latin1'))
    .join('\n');

/** The SUMO tools write the time and their temporary paths into comments. */
export const digestScenario = (file: string): string =>
  computeDigest(readFolder(dirname(file)).replace(/<!--.*?-->/gs, ''));

/** The bundles of the commands hold all the code that a study runs, and none of the tools or tests. */
export const digestBuild = (): string =>
  computeDigest(readFolder(resolvePackagePath('dist/bin'), '.cjs'));
