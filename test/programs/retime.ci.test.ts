/** `greenwave retime` on small generated scenarios, with real SUMO processes. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import type { summariseRetiming } from '../../cli/output/retime-text.ts';
import { findSumo, hasSumo } from '../../formats/sumo/io/executables.ts';
import { processesWith, Sandbox } from '../e2e/processes.ts';
import { isInstalled, warnIfSumoMissing } from '../simulation/traffic/small-town.ts';

warnIfSumoMissing('retiming');

type Summary = ReturnType<typeof summariseRetiming>;

const LIMIT_MS = 120_000;

describe.skipIf(!isInstalled || !hasSumo('netgenerate', process.env))('with SUMO', () => {
  let sandbox: Sandbox;
  beforeEach(() => {
    sandbox = new Sandbox();
    mkdirSync(sandbox.path('tmp'));
  });
  afterEach(() => sandbox.clear());

  /**
   * Writes a street with two lights, whose existing programs give the side streets half the time.
   */
  const writeStreet = ({ flags = '', endS = 400 } = {}) => {
    const grid = `--grid --grid.x-number 2 --grid.y-number 1 --grid.length 200 --grid.attach-length 150 --tls.set A0,B0 --tls.allred.time 2 --no-turnarounds ${flags} -o town.net.xml`;
    execFileSync(findSumo('netgenerate', process.env), grid.split(/ +/), { cwd: sandbox.folder });
    const flows = [
      ['left0A0', 'B0right0', 6],
      ['right0B0', 'A0left0', 9],
      ['top0A0', 'A0bottom0', 40],
      ['top1B0', 'B0bottom1', 40],
    ].map(
      ([from, to, period]) =>
        `<flow id="${from}" from="${from}" to="${to}" end="${endS}" period="${period}"/>`,
    );
    sandbox.file('town.rou.xml', `<routes>${flows.join('')}</routes>`);
    const loop = '<inductionLoop id="loop" lane="left0A0_1" pos="5" period="60" file="loop.xml"/>';
    const detector = flags ? loop : loop.replace('A0_1', 'A0_0');
    sandbox.file('town.add.xml', `<additional>${detector}</additional>`);
    sandbox.file(
      'town.sumocfg',
      `<configuration><net-file value="town.net.xml"/><route-files value="town.rou.xml"/>
        <additional-files value="town.add.xml"/><end value="${endS}"/></configuration>`,
    );
  };
  const start = (command: string) =>
    sandbox.launch(command.split(' '), { env: { TMPDIR: sandbox.path('tmp') } });
  const runJson = async <T = Summary>(command: string, code = 0): Promise<T> => {
    const process = start(`${command} --json`);
    expect(await process.ended(LIMIT_MS), process.stderr).toBe(code);
    return JSON.parse(await process.until('its summary', () => process.stdout || undefined));
  };
  const read = (file: string) => readFileSync(sandbox.path(file), 'utf8');

  test('a better timing is found, written, repeatable, and runs under drive', async () => {
    // A shorter period would get a warm-up, which a single run of `drive` does not have.
    writeStreet({ endS: 1800 });
    const summary = await runJson('retime town.sumocfg --runs 3 --jobs 2 --report report.html');
    const { mean = 0, margin = 0 } = summary.comparison['meanDelayS']?.changePercent ?? {};
    expect(summary).toMatchObject({ outcome: 'improved', seeds: [1, 2, 3, 4, 5], searchRuns: 3 });
    expect(mean + margin).toBeLessThan(-30);
    expect(summary.comparison['caughtChanges']?.difference?.n).toBe(5);
    expect(read('report.html')).toContain('Split failures');
    expect(summary.searchSeeds.filter((seed) => summary.seeds.includes(seed))).toEqual([]);
    for (const { before, after } of summary.intersections)
      for (const k of [1, 2, 4, 5]) expect(after.durationsS[k]).toBe(before.durationsS[k]);
    const sheet = read('town-retimed/timing-sheet.csv');
    expect(sheet).toContain(`A0,program,cycle,90,${summary.intersections[0]?.after.cycleS},`);
    // The network has no crossings. Its streets are at least 6.4 m wide.
    for (const { after } of summary.intersections)
      for (const k of [0, 3]) expect(after.durationsS[k]).toBeGreaterThan(7 + 6.4 / 1.2);
    expect(read('report.html')).toMatch(/SUMO \d+\.\d+.*split of stage.*v\/c after/s);
    expect(read('report.html')).toContain('on green</text>');
    expect(read('report.html').replaceAll(/<.*?>/g, '')).toContain(summary.command);
    expect(existsSync(sandbox.path('loop.xml'))).toBe(false);
    expect(readdirSync(sandbox.path('tmp'))).toEqual([]);

    // A search of ten minutes is refused before it starts.
    const unrepeatable = start('retime town.sumocfg');
    expect(await unrepeatable.ended()).toBe(2);
    expect(unrepeatable.stderr).toMatch(/district\.json, .*timing-sheet\.csv exist.*--force/);

    await runJson('retime town.sumocfg --runs 3 --jobs 1 -o again');
    expect(read('again/programs.add.xml')).toBe(read('town-retimed/programs.add.xml'));

    const driven = await runJson<{ meanDelayS: number; unsafe: number }>(
      'drive town.sumocfg --district town-retimed/district.json --seed 1',
    );
    expect(driven.unsafe).toBe(0);
    expect(driven.meanDelayS).toBeCloseTo(summary.runs[0]?.candidate?.['meanDelayS'] ?? 0, 0);
  });

  test('pedestrian clearance is kept, and walk leaves time to cross', async () => {
    writeStreet({ flags: '--sidewalks.guess --crossings.guess' });
    const { outcome, intersections, warnings } = await runJson('retime town.sumocfg --runs 2');
    expect(outcome).toBe('improved');
    for (const { before, after } of intersections) {
      // The phases of each street are walk, pedestrian clearance, amber and all-red.
      for (const k of [1, 2, 3, 5, 6, 7]) expect(after.durationsS[k]).toBe(before.durationsS[k]);
      for (const k of [0, 4]) expect(after.durationsS[k]).toBeGreaterThanOrEqual(7);
    }
    expect(JSON.stringify(warnings)).toContain('the first 133 s are a warm-up');
    expect(JSON.stringify(warnings)).not.toContain('no pedestrian times');
  });

  test('limits are met although they add delay', async () => {
    writeStreet({ endS: 300 });
    const summary = await runJson('retime town.sumocfg --runs 2 --cycle 180 --min-green 85');
    expect(summary.outcome).toBe('limits-met');
    expect(summary.intersections.map(({ after }) => after.cycleS)).toEqual([180, 180]);
  });

  test('if no program can meet the limits, it says so and writes the existing timing', async () => {
    writeStreet({ endS: 300 });
    const process = start('retime town.sumocfg --runs 2 --cycle 60 --min-green 85');
    expect(await process.ended(LIMIT_MS)).toBe(0);
    await process.until('its verdict', () => process.stdout.includes('found nothing better'));
    expect(process.stdout).toContain('A0 does not meet --cycle');
    expect(read('town-retimed/programs.add.xml')).not.toContain('tlLogic');
    expect(read('town-retimed/timing-sheet.csv')).toContain('A0,program,cycle,90,90,');
  });

  test('a budget that is too short stops SUMO and keeps the existing timing', async () => {
    writeStreet({ endS: 5_000_000 });
    expect(await runJson('retime town.sumocfg --budget 3', 1)).toMatchObject({
      outcome: 'out-of-time',
    });
    expect(processesWith(sandbox.folder)).toEqual([]);
  });

  test('Ctrl-C leaves no SUMO, no temporary file and no result', async () => {
    writeStreet({ endS: 5_000_000 });
    const process = start('retime town.sumocfg --jobs 2');
    await vi.waitUntil(() => processesWith(sandbox.folder).length === 2, { timeout: 50_000 });
    process.signal('SIGINT');
    expect(await process.ended()).toBe(130);
    expect(processesWith(sandbox.folder)).toEqual([]);
    expect(readdirSync(sandbox.path('tmp'))).toEqual([]);
    expect(existsSync(sandbox.path('town-retimed/district.json'))).toBe(false);
  });
});
