/** The README's study commands run on the bundled corridor. */
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { auditRetiming } from '../../tools/synchro/retiming-audit.ts';
import { blocksOf } from '../docs/blocks.ts';
import { isInstalled, warnIfSumoMissing } from '../simulation/traffic/small-town.ts';
import { ROOT } from '../source-text.ts';
import { Sandbox } from './processes.ts';

warnIfSumoMissing('the study commands of the README');

const LIMIT_MS = 120_000;
/** The printed command simulates ten hours in all. */
const SHORT_DRIVE = ['--until', '200', '--seeds', '1..2'];

test.runIf(isInstalled)('the README’s study commands run', { timeout: 3 * LIMIT_MS }, async () => {
  const sandbox = new Sandbox();
  onTestFinished(() => sandbox.clear());
  cpSync(join(ROOT, 'examples/corridor'), sandbox.path('examples/corridor'), { recursive: true });
  const block = blocksOf('README.md', '\\w*').find((text) => text.includes('examples/corridor'));
  for (const line of block?.trim().split('\n') ?? []) {
    const args = line.split(' ').slice(2);
    const run = sandbox.start(...args, ...(args[0] === 'drive' ? SHORT_DRIVE : []));
    expect(await run.ended(LIMIT_MS), run.stderr).toBe(0);
  }
  const read = (file: string) => readFileSync(sandbox.path(file), 'utf8');
  const audit = auditRetiming(read('examples/corridor/UTDF.csv'), read('retimed/UTDF.csv'));
  expect(audit).toMatchObject({ retimed: 4, problems: [] });
  expect(read('control.html')).toContain('Alder Avenue');
});
