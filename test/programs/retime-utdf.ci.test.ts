/** `greenwave retime` on a Synchro file. */
import { readdirSync, readFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { hasSumo } from '../../formats/sumo/io/executables.ts';
import { generateUtdfStreet } from '../../tools/bench/utdf-street.ts';
import { Sandbox } from '../e2e/processes.ts';
import { retime, street } from '../studies/retime-synchro/street-fixture.ts';

const LIMIT_MS = 120_000;

let sandbox: Sandbox;
beforeEach(() => {
  sandbox = new Sandbox();
});
afterEach(() => sandbox.clear());

test('a Synchro file is retimed into five files, and is never overwritten', async () => {
  const file = sandbox.file('street.csv', `\ufeff${generateUtdfStreet(2)}`);
  const [folder, written] = [sandbox.path('out'), sandbox.path('out/UTDF.csv')];
  const options = ['--street', 'Main St', '--title', 'Morning peak', '--author', 'J. Doe'];
  const run = sandbox.start('retime', file, ...options, '-o', folder, '--json');
  expect(await run.ended(LIMIT_MS)).toBe(0);
  expect(JSON.parse(run.stdout)).toMatchObject({ outcome: 'improved', files: { utdf: written } });
  expect(readdirSync(folder).sort()).toEqual([
    'UTDF.csv',
    'analysis.csv',
    'controller-sheet.csv',
    'district.json',
    'report.html',
  ]);
  expect(readFileSync(written, 'utf8')).toMatch(/^\ufeff\[Network]/);
  expect(readFileSync(sandbox.path('out/report.html'), 'utf8')).toMatch(
    /<h1>Morning peak<.*Prepared by J. Doe/s,
  );
  expect(readFileSync(sandbox.path('out/report.html'), 'utf8')).not.toContain(sandbox.folder);
  const again = sandbox.start('retime', written, '-o', folder);
  expect(await again.ended(LIMIT_MS)).toBe(2);
  expect(again.stderr).toContain('would replace a file of this study');
});

test.runIf(hasSumo('sumo', process.env))(
  'a timing that loses in SUMO is in none of the files',
  async () => {
    // The westbound wave stops the eastbound traffic, which is ten times as heavy.
    const text = street(2, ...[1, 2].map((id) => `Volume,${id},5,20,5,5,20,5,5,500,5,5,50,5`));
    const file = sandbox.file('street.csv', retime(text, { progression: 'least-delay' }).text);
    const run = async (folder: string, ...options: string[]) => {
      const started = sandbox.start(
        'retime',
        file,
        ...options,
        '-o',
        sandbox.path(folder),
        '--json',
      );
      await started.ended(LIMIT_MS);
      const read = (name: string) => readFileSync(sandbox.path(`${folder}/${name}`), 'utf8');
      return { summary: JSON.parse(started.stdout), read };
    };
    const wave = ['--progression', 'Main Street', '--direction', 'westbound', '--cycle', '90'];
    const verified = await run('verified', ...wave, '--verify');
    const existing = await run('existing', '--analyse-only');
    expect(verified.summary.verification.delayChangePercent.mean).toBeGreaterThan(0);
    expect(verified.summary).toMatchObject({
      outcome: 'nothing-better',
      signals: [{ kept: { code: 'worse-in-sumo' } }, { kept: { code: 'worse-in-sumo' } }],
    });
    expect(verified.read('UTDF.csv')).toBe(readFileSync(file, 'utf8'));
    for (const name of ['district.json', 'analysis.csv'])
      expect(verified.read(name)).toBe(existing.read(name));
    expect(verified.read('controller-sheet.csv')).toContain('has more delay or risk in SUMO');
    expect(verified.read('report.html')).toContain('so the existing timing is kept');
  },
);

test('a file with the counts of two volume files reproduces the study when it is analysed', async () => {
  const file = sandbox.file('street.csv', generateUtdfStreet(2));
  const counts = [1, 2].flatMap((node) => {
    const rows = [1600, 1615, 1630, 1645].map(
      (time, k) => `10/13/2026,${time},${node},${120 + 9 * k},3`,
    );
    return [
      '--counts',
      sandbox.file(`${node}.csv`, ['DATE,TIME,INTID,EBT,EBU', ...rows].join('\n')),
    ];
  });
  const run = async (...args: string[]) => {
    const started = sandbox.start('retime', ...args, '--json');
    expect(await started.ended(LIMIT_MS)).toBe(0);
    return { ...JSON.parse(started.stdout), stderr: started.stderr };
  };
  const cycles = ['--cycle', '70', '--cycle', '80'];
  const first = await run(file, ...counts, ...cycles, '--write-counts', '-o', sandbox.path('a'));
  const second = await run(first.files.utdf, '--analyse-only', '-o', sandbox.path('b'));
  expect(first).toMatchObject({
    fileVolumes: 'counts',
    peakHour: { nodes: ['1', '2'] },
    volumes: { leftOutVph: 24, analysedVph: second.volumes.readVph },
    stderr: expect.stringContaining('--cycle is given more than once'),
  });
  expect(second.signals[1].movements).toEqual(first.signals[1].movements);
  // The analysis estimates the turns on red from the timing of its input.
  expect(Math.abs(second.delayS.before - first.delayS.after)).toBeLessThan(0.2);
});
