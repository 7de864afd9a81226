/**
 * Runs the commands of docs/start/first-study.md in their order, from counts to the measures of real
 * nodes. Only the simulated hours and the time for which the nodes run are shortened.
 */
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { auditRetiming } from '../../tools/synchro/retiming-audit.ts';
import { commandsOf, splitWords } from '../docs/documented-lines.ts';
import { isInstalled, warnIfSumoMissing } from '../simulation/traffic/small-town.ts';
import { ROOT } from '../source-text.ts';
import { relaxedTiming } from './crossroads.ts';
import { discoveryPort, Sandbox } from './processes.ts';

const LIMIT_MS = 240_000;
const SHORT_DRIVE = ['--until', '200', '--seeds', '1..2'];
const NODES_S = 70;
/** The line of a log entry, which `up` prints when the nodes have committed a plan. */
const ADOPTED = /#\d+ leader: selects plan (am|midday|pm|night)\b/;

warnIfSumoMissing('the first study from its third step');

const sandbox = new Sandbox();
const read = (file: string) => readFileSync(sandbox.path(file), 'utf8');
const remaining = commandsOf('docs/start/first-study.md');

/** Starts the tutorial's next command, which must be `name`. */
const startNext = (name: string, ...more: readonly string[]) => {
  const [line = '', file] = (remaining.shift() ?? '').split(' > ');
  expect(splitWords(line)[0]).toBe(name);
  const run = sandbox.start(...splitWords(line.replace(/ --for \d+/, '')), ...more);
  const finish = async () => {
    expect(await run.ended(LIMIT_MS), run.stderr).toBe(0);
    if (file) sandbox.file(file, run.stdout);
    return run.stdout + run.stderr;
  };
  return { run, finish };
};
const runNext = (name: string, ...more: readonly string[]) => startNext(name, ...more).finish();

describe('the first study', { timeout: 2 * LIMIT_MS }, () => {
  beforeAll(() => cpSync(join(ROOT, 'examples'), sandbox.path('examples'), { recursive: true }));
  afterAll(() => sandbox.clear());

  test('retimes three periods, and each result passes the audit', async () => {
    const peaks = { am: '07:30', midday: '11:30', pm: '16:30' };
    for (const [period, from] of Object.entries(peaks)) {
      expect(await runNext('retime')).toContain(`peak hour ${from}`);
      const audit = auditRetiming(read('examples/corridor/UTDF.csv'), read(`${period}/UTDF.csv`));
      expect(audit).toMatchObject({ retimed: 4, problems: [] });
    }
  });

  test('joins them and the free night into one scheduled district, and warns only of skipped phases', async () => {
    const summary = await runNext('import');
    expect(summary).toContain('starts daily 10:00 and daily 19:00');
    expect(summary).toContain('plan night: free, 4 of 4 intersections; starts daily 22:00');
    expect(summary).toContain('phases without recall are skipped');
    expect(summary).toContain(', 1 warning,');
  });

  test.runIf(isInstalled)('studies that district and adaptive control in SUMO', async () => {
    await runNext('scenario');
    const study = await runNext('drive', ...SHORT_DRIVE);
    expect(study).toContain('plan: am');
    expect(study).toContain('district (existing)');
    expect(await runNext('drive', ...SHORT_DRIVE)).toContain('adaptive (existing)');
    expect(await runNext('drive', ...SHORT_DRIVE)).toContain('more detection than the Synchro');
    for (const report of ['plans.html', 'control.html', 'advance.html'])
      expect(read(report)).toContain('Alder Avenue');
  });

  test.runIf(isInstalled)('runs the due plan on real nodes, and measures their log', async () => {
    // The port keeps this district apart from other tests, and the timing tolerates a busy host.
    const district = JSON.parse(read('town.json'));
    sandbox.file('town.json', {
      ...district,
      timing: relaxedTiming,
      discovery: { port: discoveryPort(0) },
    });
    const nodes = startNext('up', '--for', `${NODES_S}`);
    await vi.waitFor(() => expect(nodes.run.stdout + nodes.run.stderr).toMatch(ADOPTED), {
      timeout: NODES_S * 1000,
    });
    expect(await runNext('timetable')).toMatch(/22:00.*night/);
    expect(await nodes.finish()).toContain('No safety violations');
    await runNext('event-log');
    await runNext('event-log');
    const measures = await runNext('measures');
    expect(measures).toContain('10 Advance, 10 Presence');
    // The run is shorter than a bin, so only the timeline has rows.
    for (const phase of [2, 6])
      expect(read('measures/timeline.csv')).toMatch(new RegExp(`^1,.*,Green,${phase}$`, 'm'));
    expect(remaining).toEqual([]);
  });
});
