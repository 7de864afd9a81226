/** Measures how long a SUMO scenario takes, under Greenwave and under its own programs. In seconds. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { findSumo } from '../../../integrations/sumo/program.ts';

const secondsOf = (program: string, args: readonly string[]): number => {
  const startMs = performance.now();
  execFileSync(program, args, { stdio: ['ignore', 'ignore', 'pipe'] });
  return (performance.now() - startMs) / 1000;
};

/** By the revision that was built in `dist`. */
export const drivenSeconds = (dist: string, scenario: string): number =>
  secondsOf(process.execPath, [join(dist, 'bin/greenwave.js'), 'drive', scenario, '--amber', '3']);

/** With emissions, which `greenwave drive` asks for, too. */
export const aloneSeconds = (scenario: string): number =>
  secondsOf(findSumo('sumo', process.env), [
    '-c',
    scenario,
    '--xml-validation',
    'never',
    '--no-step-log',
    '--no-warnings',
    '--device.emissions.probability',
    '1',
  ]);
