/** The report states what the runs support, and keeps names from files as text. */

import { execFileSync } from 'node:child_process';
import { decodeHTML } from 'entities';
import { expect, test } from 'vitest';
import { createDistrict } from '../../../simulation/district/generated-district.ts';
import { readTrips } from '../../../studies/drive/results/trips.ts';
import { createRiskCounts, type RiskCounts } from '../../../studies/drive/summary/risk-counts.ts';
import { levelOfServiceOf } from '../../../studies/report/comparison.ts';
import { listCaveats } from '../../../studies/report/control-text.ts';
import { renderReport } from '../../../studies/report/report.ts';
import type { ReportRun, Study } from '../../../studies/report/study.ts';

const createRun = (
  delayS: number,
  { sideS = 10, name = 'A0', ...rest }: Partial<ReportRun> & { sideS?: number; name?: string } = {},
): ReportRun => {
  const queues = { meanQueueVehicles: 1, p95QueueVehicles: 2, maxQueueVehicles: 3 };
  const approaches = [
    { name: 'W', edge: 'w', vehicles: 90, meanDelayS: delayS, ...queues },
    { name: 'N', edge: 'n', vehicles: 10, meanDelayS: sideS, ...queues },
  ];
  return {
    ...readTrips('<tripinfos/>'),
    vehicles: 100,
    meanDelayS: delayS,
    loaded: 100,
    discarded: 0,
    removed: 0,
    skipped: 0,
    notDue: 0,
    unmeasured: 0,
    teleports: 0,
    collisions: 0,
    emergencyStops: 0,
    junctionCollisionsChecked: false,
    classes: [
      { vehicleClass: 'passenger', vehicles: 90, meanDelayS: delayS, meanStops: 1 },
      { vehicleClass: name === 'A0' ? 'bus' : name, vehicles: 10, meanDelayS: sideS, meanStops: 1 },
    ],
    intersections: [{ id: name, vehicles: 100, meanDelayS: delayS, approaches }],
    ...rest,
  };
};

const createStudy = (before: ReportRun[], after: ReportRun[], name = 'town'): Study => ({
  name,
  seeds: before.map((_, k) => k + 1),
  conditions: [[name, name]],
  notes: [name],
  before: { name, runs: before },
  after: [{ name, runs: after }],
});

const toText = (page: string) =>
  page
    .replace(/<\/?(td|th)\b[^>]*>/g, ' ')
    .replace(/<[^>]*>/g, '')
    .replace(/\s+/g, ' ');
const renderText = (before: ReportRun[], after: ReportRun[]) =>
  toText(renderReport({ title: '', command: [], studies: [createStudy(before, after)] }));
const createRuns = (delaysS: number[], rest?: Parameters<typeof createRun>[1]) =>
  delaysS.map((delayS) => createRun(delayS, rest));

test.each([
  // The differences are −9, −10 and −11 s, so the margin is 4.303 / √3 s.
  [[40, 50, 60], [31, 40, 49], 'falls from 50.0 s to 40.0 s, by 20.0 ± 5.0 %'],
  [[31, 40, 49], [40, 50, 60], 'rises from 40.0 s to 50.0 s'],
  [[40, 50, 60], [45, 30, 55], '43.3 s after, which is not a statistically significant'],
  [[50], [20], 'one seed cannot show'],
  [[0, 0], [0, 0], 'stays at 0.0 s'],
])('delays of %j before and %j after are reported as “%s”', (before, after, finding) => {
  const text = renderText(createRuns(before), createRuns(after));
  expect(text).toContain(finding);
  expect(text).not.toMatch(/NaN|undefined|Infinity|∞/);
});

test('every warning of the import follows the finding, however many there are', () => {
  const study = createStudy(createRuns([40, 50]), createRuns([30, 41]));
  const importWarnings = Array.from({ length: 30 }, (_, k) => ({
    location: `A${k}`,
    message: `omits link ${k % 15} from some stages`,
  }));
  const after = study.after.map((variant) => ({ ...variant, importWarnings }));
  const page = renderReport({ title: '', command: [], studies: [{ ...study, after }] });
  const [finding] = toText(page).split('Conditions');
  expect(finding).toContain('“after” differs from “before” in more than its control');
  for (let k = 0; k < 15; k += 1)
    expect(finding).toContain(`A${k}, A${k + 15}: omits link ${k} from`);
});

test('a warning about the choice of the plan is not attributed to an import', () => {
  const study = createStudy(createRuns([40, 50]), createRuns([30, 41]));
  const importWarnings = [{ location: 'town.json', message: 'a scenario has no date' }];
  const after = study.after.map((variant) => ({ ...variant, importWarnings }));
  const text = toText(renderReport({ title: '', command: [], studies: [{ ...study, after }] }));
  expect(text).toContain('Setting up the signals for this study gave 1 warning');
  expect(text).toMatch(/Warnings:\s*town.json: a scenario has no date/);
});

test('a study of a district file says that it lacks the warnings of that file’s import', () => {
  const configuration = { control: 'district', sense: 'loops' };
  expect(listCaveats(configuration, { districtFile: 'town.json' }, createDistrict(1))).toEqual([
    expect.stringMatching(/its own stages, plans and safety times.*import are not repeated/),
  ]);
});

test('approaches, classes and pedestrians that lose are listed despite an overall gain', () => {
  const text = renderText(
    createRuns([60, 62], { people: 5, meanPeopleDelayS: 20 }),
    createRuns([20, 21], { people: 5, meanPeopleDelayS: 50, sideS: 25 }),
  );
  const losers = text.slice(text.indexOf('Who loses'), text.indexOf('Level of service'));
  expect(losers).toContain('Pedestrians 5 20.0 50.0 +30.0 worse');
  expect(losers).toContain('Class bus 10 10.0 25.0 +15.0 worse');
  expect(losers).toContain('A0, from N 10 10.0 25.0 +15.0 worse');
  expect(text).toContain(
    'Significantly worse: the delay of pedestrians (20.0 → 50.0 s), the delay of class bus (10.0 → 25.0 s) and the delay of approach N at A0 (10.0 → 25.0 s).',
  );
  expect(losers).not.toMatch(/from W|passenger/);
  expect(text).toMatch(/A0 100 61.0 ± 12.7 E 20.5 ± 6.4 C/);
});

const withRisks = (delayS: number, counts: Partial<RiskCounts>, sideS = 10) =>
  createRun(delayS, {
    sense: 'loops',
    sideS,
    classes: [],
    riskCounts: { ...createRiskCounts(), leftTurns: 500, arrivals: 1000, ...counts },
  });

test('the verdict names significant gains and losses, and keeps chance apart', () => {
  const text = renderText(
    [2, 3, 4].map((k) => withRisks(50, { strandedTurns: k, arrivalsOnGreen: 400 })),
    [0, 1, 8].map((k) =>
      withRisks(40, { strandedTurns: 20 + k, arrivalsOnGreen: 500, splitFailures: k }, 30),
    ),
  );
  expect(text).toContain(
    'Results Delay per vehicle falls from 50.0 s to 40.0 s, by 20.0 ± 0.0 %; significantly better: arrivals on green. ' +
      'Significantly worse: stranded left turns (6.0 → 46.0 per 1,000 left turns) and the delay of approach N at A0 (10.0 → 30.0 s); ' +
      'worse on average, but not significantly: split failures. ' +
      'The study is a simulation with 3 seeds, and assumes SUMO’s drivers, the scenario’s demand without pedestrians ' +
      'and Greenwave’s detection (induction loops; no detection errors).',
  );
  // The differences are 36, 36 and 48, so the margin is 4.303 × 4.
  expect(text).toContain('left turns) 6.0 ± 5.0 46.0 ± 21.7 +40.0 ± 17.2 3.0 → 23.0 worse');
  expect(text).toContain('loses most: approach N at A0 (delay in s) 10.0 30.0 +20.0 worse');
  expect(text).toMatch(/gives no figure for .*drivers in the dilemma zone/);
});

test('the verdict says where the baseline has fixed times, even with one seed', () => {
  const lights = { controlledLights: ['A0', 'B0'], fixedTimeLights: ['B0'] };
  const text = renderText(createRuns([50]), createRuns([40], lights));
  expect(text).toContain('This one run shows no loss, but other seeds may.');
  expect(text).toContain('fixed times in the existing program at 1 of 2 lights');
});

test('the verdict names a longer wait at red, which a movement with few vehicles may have', () => {
  const text = renderText(
    createRuns([50, 52], { longestRedS: 62 }),
    createRuns([40, 42], { longestRedS: 100 }),
  );
  expect(text).toContain('Significantly worse: the longest wait at red (62 → 100 s).');
});

test('the verdict includes losses from the other tables of the report', () => {
  const text = renderText(createRuns([50, 52], { co2Kg: 20 }), createRuns([50, 52], { co2Kg: 30 }));
  expect(text).toContain('Significantly worse: CO₂ (20 → 30 kg).');
});

test('the verdict of one seed names what is worse, and calls nothing significant', () => {
  const text = renderText([withRisks(50, {})], [withRisks(20, { strandedTurns: 400 })]);
  const [verdict] = text.split('Conditions');
  expect(verdict).toContain('Worse in this one run, perhaps by chance: stranded left turns.');
  expect(verdict).not.toMatch(/significant/i);
});

test('a safety violation is stated first', () => {
  const text = renderText(createRuns([60, 61]), createRuns([20, 21], { unsafe: 1 }));
  expect(text).toMatch(/violated a safety rule 2 times.*no change in delay/);
});

test.each([
  [10, 'A'],
  [10.1, 'B'],
  [20, 'B'],
  [35, 'C'],
  [55, 'D'],
  [80, 'E'],
  [80.1, 'F'],
])('a delay of %d s is level of service %s', (delayS, level) =>
  expect(levelOfServiceOf(delayS)).toBe(level),
);

test('names cannot add elements or attributes', () => {
  const name = `</title></style>"><script src=x onload=y></script>${'long'.repeat(9)}`;
  const study = createStudy(createRuns([9, 8], { name }), createRuns([20, 21], { name }), name);
  const page = renderReport({ title: name, command: [name], studies: [study, study] });
  expect(page).toContain('&quot;&gt;&lt;script');
  expect(page).not.toMatch(/<script|"><script|<\/style>"/);
});

test.each([
  [['/home/ann/town.sumocfg', '--report=/home/ann/a.html'], 'town.sumocfg --report=a.html'],
  [['examples/corridor/UTDF.csv', '-o/home/ann/out/'], 'UTDF.csv -oout'],
  [['--controller', 'python3 /home/ann/c.py --token 7'], '--controller COMMAND'],
  [
    ['--controller=run --token 7', '--street', 'US60/Main'],
    '--controller=COMMAND --street US60/Main',
  ],
])('the arguments %j are printed without directories and commands', (command, printed) => {
  const page = renderReport({ title: '', command, studies: [] });
  expect(toText(page)).toContain(` greenwave ${printed} `);
});

test('a remark names a file of the command without its directory', () => {
  const path = '/home/ann/R&D/counts.csv';
  const study = {
    ...createStudy(createRuns([40, 50]), createRuns([30, 41])),
    notes: [`${path} has a gap`],
  };
  const page = renderReport({ title: '', command: ['--counts', path], studies: [study] });
  expect(page).toContain('>counts.csv has a gap');
});

test('a shell splits the printed command into the original arguments', { tags: 'posix' }, () => {
  const command = ['drive', "O'Neil & $HOME.sumocfg", '', '*', 'a\n`b`', '--seeds', '1..5'];
  const [, printed = ''] =
    /<pre>(.*)<\/pre>/s.exec(renderReport({ title: '', command, studies: [] })) ?? [];
  const line = decodeHTML(printed.replace(/<[^>]*>/g, ''));
  const output = execFileSync('sh', ['-c', `greenwave() { printf '%s|' "$@"; }; ${line}`]);
  expect(`${output}`).toBe(`${command.join('|')}|`);
});

test.each([
  [{ sideS: 90 }, 'falls at: A0, from N, from A to F'],
  [{ waitingOutside: 30, discarded: 4 }, 'could not enter, per run: 0 before, 34 after'],
  [{ controller: { fallbackPercent: 100 } }, 'never gave a valid answer'],
  [{ controller: { fallbackPercent: 40 } }, 'no valid answer for 40.0 %'],
])('the finding of a gain with %j says “%s”', (rest, caveat) => {
  const findingOf = (after: ReportRun[]) =>
    renderText(createRuns([50, 52]), after).split('Conditions')[0];
  expect(findingOf(createRuns([20, 21], rest))).toContain(caveat);
  expect(findingOf(createRuns([20, 21]))).not.toContain(caveat);
});

test('a corridor has its travel time and stops from end to end', () => {
  const along = (meanTripS: number, meanStops: number) =>
    createRuns([20, 21], {
      endToEnd: { lights: ['a', 'b'], vehicles: 9, meanTripS, meanStops, directions: [] },
    });
  const text = renderText(along(100, 1), along(90, 1.5));
  expect(text).toMatch(/Travel time \(s\) 100.0 90.0 .* Stops per trip 1.00 1.50 .* signals a, b/);
  expect(renderText(createRuns([20]), createRuns([20]))).not.toContain('end to end');
});

test.each([
  [
    { flashing: [{ intersection: 'A0', atS: 0, forS: 600 }] },
    'A0 flashed without an injected fault',
  ],
  [{ unsafe: 1 }, 'a run failed with a safety violation'],
])('a report on runs with %j gives the reason, and no gain', (fault, reason) => {
  const study = createStudy(createRuns([100, 100]), [createRun(25), createRun(25, fault)]);
  const text = toText(renderReport({ title: '', command: [], studies: [study, study] }));
  expect(text).toContain(`no change in delay, because ${reason}`);
  expect(text).not.toMatch(/75\.0| better |falls from/);
});
