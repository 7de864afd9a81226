/**
 * A district imported from a Synchro UTDF file has the file's timing, regardless of how the file
 * was saved.
 */
import { existsSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { importUtdf } from '../../../integrations/synchro/import-utdf.ts';
import type { Lamp } from '../../../protocol/cabinet/lamp.ts';
import { checkDistrict } from '../../../protocol/district/check-district.ts';
import { createSimulation, type Simulation } from '../../../simulation/district/simulation.ts';

const text = readFileSync(new URL('main-street.csv', import.meta.url), 'utf8');
const districtOf = (from: string) => importUtdf(from, { name: 'main' }).district;
const [first, second] = districtOf(text).intersections;

test('phases, amber and clearance times, cycle length and offset match the file', () => {
  expect(first?.groups.find(({ id }) => id === 'W-sr')).toMatchObject({
    number: 2,
    minGreenS: 10,
    maxGreenS: 32.5,
    amberS: 3.5,
    redClearanceS: 1.5,
  });
  expect(first?.groups.find(({ id }) => id === 'W-ped')).toMatchObject({
    kind: 'pedestrian',
    minGreenS: 7,
    amberS: 12,
  });
  const [program] = first?.programs ?? [];
  expect(program).toMatchObject({ offsetS: 12.5, timetable: { cycleS: 90 } });
  expect(program?.timetable?.greens).toMatchObject({
    'W-sr': [{ fromS: 13, untilS: 45.5 }],
    'W-ped': [{ fromS: 13, untilS: 33.5 }],
    // The left turn is first protected, and then permissive until the adjacent through movement
    // ends.
    'W-l': [
      { fromS: 0, untilS: 11 },
      { fromS: 15, untilS: 45.5, permissive: true, amberS: 3.5 },
    ],
  });
});

test('stages and yield relations are derived from rings and barriers', () => {
  expect(first?.stages.map(({ id }) => id)).toEqual(['1+5', '2+6', '3+7', '4+8']);
  expect(first?.stages[1]).toMatchObject({
    green: expect.arrayContaining(['W-sr', 'E-sr', 'W-ped', 'E-ped']),
    permissive: ['W-l', 'E-l'],
  });
  expect(first?.adaptiveStages?.map(({ id }) => id)).toEqual(['1+6', '2+5', '3+8', '4+7']);
  expect(first?.yields).toContainEqual(['W-l', 'E-sr']);
  expect(first?.conflicts).toContainEqual(['S-sr', 'W-sr']);
  expect(second?.groups.map(({ id }) => id)).toEqual(['S-srl', 'N-srl', 'W-srl', 'E-srl']);
});

test('links pass through bend nodes, and their lengths are converted to metres', () => {
  expect(districtOf(text).links).toEqual([
    expect.objectContaining({ from: '2', to: '1', lengthM: 304.8, speedMps: 17.88, lanes: 2 }),
    expect.objectContaining({ from: '1', to: '2', toGroups: ['W-srl'] }),
  ]);
});

test.each([
  ['Windows', text.replaceAll('\n', '\r\n')],
  ['a spreadsheet that pads rows', text.replace(/^.*$/gm, (line) => `${line},,,`)],
  [
    'a spreadsheet with decimal commas',
    text.replaceAll(',', ';').replaceAll(/(\d)\.(\d)/g, '$1,$2'),
  ],
  ['a program that uses tab separators', text.replaceAll(',', '\t')],
  ['a user who added a title', `Main Street\n\n${text}`],
  ['a program that writes lower case', text.toLowerCase()],
])('a file saved by %s gives the same district', (_, saved) => {
  expect(districtOf(saved)).toEqual(districtOf(text));
});

test.each([
  [text.replace('[Phases]', '[Other]'), 'the file has no table [Phases]'],
  [text.replace('Yellow,1,3,', 'Yellow,1,,'), 'phase 1 of node 1 has no Yellow in [Phases]'],
  [text.replace(/^Cycle Length,2.*$/m, ''), 'node 2 has no Cycle Length in [Timeplans]'],
  [text.replace(/^BRP.*$/gm, ''), 'node 1 has no BRP in [Phases]'],
])('an incomplete file is rejected with the reason', (damaged, reason) => {
  expect(() => districtOf(damaged)).toThrow(reason);
});

test.each([
  ['Phase1,2,,2,,,2,,,1,,,1,,,', 'Phase1,2,,2,,,2,,,2,,,1,,,', 'the controller is skipped', ['1']],
  ['Phase1,2,,2,', 'Phase1,2,2,2,', 'turning traffic yields on a circular green', ['1', '2']],
])('conflicting movements in one phase are detected: %s', (original, wrong, end, left) => {
  const { district, warnings } = importUtdf(text.replace(original, wrong), { name: 'main' });
  expect(warnings[0]?.message).toContain(`conflict but are green at the same time: ${end}`);
  expect(district.intersections.map(({ id }) => id)).toEqual(left);
});

/**
 * A variant in which the side street of node 1 comes from the south-west, and its right turn is
 * protected in phase 1.
 */
const skewed = text
  .replace('INTID,NB,SB', 'INTID,NE,SW')
  .replace('NBL,NBT,NBR,SBL,SBT,SBR', 'NEL,NET,NER,SWL,SWT,SWR')
  .replace('Phase1,1,3,8,,', 'Phase1,1,3,8,1,');

test('at a skewed intersection, conflicts between turns are derived from their exit streets', () => {
  expect(importUtdf(skewed, { name: 'main' }).warnings).toEqual([]);
  const wrong = skewed.replace('Phase1,1,3,8,1,', 'Phase1,1,1,8,1,');
  expect(districtOf(wrong).intersections.map(({ id }) => id)).toEqual(['2']);
});

test.each([
  ['within the cycle', '0,13,50.5,62.5,0,15,50.5,62.5', 13],
  ['across the end of the cycle', '76,89,36.5,48.5,76,1,36.5,48.5', 89],
])('a signal group with phases in both rings has one continuous green %s', (_, starts, fromS) => {
  const both = text
    .replace('Phase1,1,3,8,,7,4,,5,2,,1,6,,,', 'Phase1,1,3,8,,7,4,,5,2,2,1,6\nPhase2,1,,,,,,,,,6')
    .replace(/^LocalStart,1,.*/m, `LocalStart,1,${starts}`);
  expect(districtOf(both).intersections[0]?.programs?.[0]?.timetable?.greens['W-r']).toEqual([
    { fromS, untilS: fromS + 32.5 },
  ]);
});

test('if a split is below the minimum green, the program is imported as stages with the file’s offset', () => {
  const short = text
    .replace('MinGreen,2,10,8', 'MinGreen,2,10,25.1')
    .replace('LocalStart,2,0,60', 'LocalStart,2,5,65');
  const { district, warnings } = importUtdf(short, { name: 'main' });
  expect(warnings[0]?.message).toContain('too short for the minimum green of S-srl, N-srl');
  const [program] = district.intersections[1]?.programs ?? [];
  expect(program).toMatchObject({ offsetS: 45, steps: [{ splitS: 60 }, { splitS: 30 }] });
  expect(program).not.toHaveProperty('timetable');
});

test('an overlap stays green into a phase that is shorter than the overlap’s minimum green', () => {
  const overlap = text.replace(/^Phase1,1,.*/m, 'Phase1,1,3,8,,7,4,,5,2,2,1,6\nPhase2,1,,,,,,,,,3');
  const greens = districtOf(overlap).intersections[0]?.programs?.[0]?.timetable?.greens;
  expect(greens?.['W-r']).toEqual([{ fromS: 13, untilS: 57.5 }]);
});

test('a phase that is too short for a group with another green is reported', () => {
  const { warnings } = importUtdf(text.replace('MinGreen,1,5,', 'MinGreen,1,10,'), {
    name: 'main',
  });
  expect(warnings[0]?.message).toContain(
    'E-l in phase 1, which will be skipped under fixed-time control',
  );
});

test('the imported district runs safely in simulation, with exact timing under fixed-time control', async () => {
  const made = districtOf(text);
  const checked = checkDistrict({
    ...made,
    intersections: made.intersections.map((one) => ({ ...one, control: 'fixed' as const })),
  });
  if ('problems' in checked) throw new Error(JSON.stringify(checked.problems));
  const greens: { atMs: number; lamp: Lamp | undefined }[] = [];
  let running: Simulation | undefined;
  const city = createSimulation({
    seed: 4,
    district: checked.district,
    shown: ({ intersection, lamps }) => {
      if (intersection === '1') greens.push({ atMs: running?.now() ?? 0, lamp: lamps['W-sr'] });
    },
  });
  running = city;
  city.start();
  await city.run(400_000);
  expect(city.violations).toEqual([]);
  const changes = greens.filter(({ lamp }, k) => lamp !== greens[k - 1]?.lamp);
  const lasted = changes.flatMap(({ atMs, lamp }, k) =>
    lamp === 'green' && changes[k + 1] ? [((changes[k + 1]?.atMs ?? 0) - atMs) / 1000] : [],
  );
  expect(lasted.length).toBeGreaterThan(2);
  for (const seconds of lasted.slice(1)) expect(seconds).toBeCloseTo(32.5, 0);
});

/** The same network with two timing plans, in Synchro's multi-plan format. */
const withPlans = text.replace(/\[Timeplans\][\s\S]*/, (timing) => {
  const withPlanId = (id: string, table: string) =>
    table.replace(/^([\w ]+,)(\w+,)/gm, (_, name: string, node: string) =>
      node === 'INTID,' ? `${name}${node}PLANID,` : `${name}${node}${id},`,
    );
  const evening = timing
    .replace('Offset,1,12.5', 'Offset,1,20')
    .replace('MinGreen,2,10', 'MinGreen,2,12');
  return withPlanId('AM', timing) + withPlanId('PM', evening);
});

test('only the selected timing plan is imported, or by default all plans compatible with the first', () => {
  const morning = importUtdf(withPlans, { name: 'main', plan: 'AM' });
  expect(morning.district).toEqual(districtOf(text));
  expect(morning.warnings).toEqual([
    { place: 'timing plan AM', message: 'imported; the file also contains PM' },
  ]);
  const evening = importUtdf(withPlans, { name: 'main', plan: 'pm' }).district.intersections;
  expect(evening[0]?.programs?.[0]?.offsetS).toBe(20);
  expect(evening[1]?.groups.map(({ minGreenS }) => minGreenS)).toEqual([8, 8, 12, 12]);
  expect(() => importUtdf(withPlans, { name: 'main', plan: 'noon' })).toThrow(
    'timing plan noon not found (available plans: AM, PM)',
  );
  const { plans, ...others } = districtOf(withPlans);
  expect(others).toEqual(districtOf(text));
  expect(plans?.map(({ id, cycleS }) => ({ id, cycleS }))).toEqual([
    { id: 'AM', cycleS: 90 },
    { id: 'PM', cycleS: 90 },
  ]);
  expect(plans?.map(({ intersections }) => intersections.map((one) => one.offsetS))).toEqual([
    [12.5, 40],
    [20, 40],
  ]);
  const [, second] = plans?.[0]?.intersections ?? [];
  expect(second?.splits).toEqual([
    { stage: '1', splitS: 60 },
    { stage: '2', splitS: 30 },
  ]);
  expect(checkDistrict(districtOf(withPlans))).not.toHaveProperty('problems');
});

test.each([
  ['Cycle Length,2,PM,90', 'Cycle Length,2,PM,60', 'omits 2: their cycle length is not 90 s'],
  [
    'Yellow,2,PM,3.5',
    'Yellow,2,PM,4',
    'omits 2: they have different phases or longer clearance times than in the first plan',
  ],
  [
    'LocalStart,1,PM,0,13',
    'LocalStart,1,PM,60,13',
    'omits 1: their phase sequence differs from the first plan',
  ],
  [
    'MinGreen,1,PM,5,10,5,8',
    'MinGreen,1,PM,5,10,5,',
    'omits 1: they have different phases or longer clearance times than in the first plan',
  ],
  [
    'Cycle Length,1,PM,90',
    'Cycle Length,1,PM,',
    'omits 1, 2: their timing is missing or incomplete',
  ],
])(
  'a controller that is incompatible with the first plan is reported and omitted: %s replaced by %s',
  (original, other, reason) => {
    const { district, warnings } = importUtdf(withPlans.replace(original, other), { name: 'main' });
    expect(warnings).toContainEqual({ place: 'timing plan PM', message: reason });
    expect(district.plans?.[0]?.intersections).toHaveLength(2);
    expect(district.plans?.[1]?.intersections.length ?? 0).toBeLessThan(2);
    expect(checkDistrict(district)).not.toHaveProperty('problems');
  },
);

test('a controller omitted from the first plan is omitted from all, because another would apply all day', () => {
  const short = withPlans.replace('Cycle Length,2,AM,90', 'Cycle Length,2,AM,60');
  expect(districtOf(short).plans?.map((one) => one.intersections.map(({ id }) => id))).toEqual([
    ['1'],
    ['1'],
  ]);
});

test('a stage that is too short for its crossing takes time from the others, and the main street keeps its start', () => {
  const slow = withPlans.replaceAll(',,12,,14,,12,,14', ',,12,,24,,12,,14');
  const { district, warnings } = importUtdf(slow, { name: 'main' });
  const [part] = district.plans?.[1]?.intersections ?? [];
  // The file has splits of 15, 35.5, 12 and 27.5 s, and an offset of 20 s. The last stage must be
  // lengthened to 32 s (8 s + 24 s). The other three stages can be shortened by at most 6, 13.5 and
  // 3 s.
  expect(part?.splits.map(({ splitS }) => splitS)).toEqual([13.8, 32.8, 11.4, 32]);
  expect(part?.offsetS).toBe(21.2);
  expect(warnings.at(-1)?.message).toContain('splits adjusted at 1 (4.5 s)');
  expect(checkDistrict(district)).not.toHaveProperty('problems');
});

test('an intersection whose minimum times exceed the cycle length is omitted from all plans', () => {
  const slow = withPlans.replaceAll(',,12,,14,,12,,14', ',,12,,60,,12,,14');
  const { district, warnings } = importUtdf(slow, { name: 'main' });
  expect(district.plans?.[0]?.intersections.map(({ id }) => id)).toEqual(['2']);
  expect(warnings.at(-2)?.message).toContain('omits 1: the cycle is too short');
  expect(warnings.at(-1)?.message).toBe('omits the intersections that AM omits');
});

test('a plan with shorter amber times uses those of the first plan', () => {
  const { district, warnings } = importUtdf(withPlans.replace('Yellow,2,PM,3.5', 'Yellow,2,PM,3'), {
    name: 'main',
  });
  expect(district).toEqual(districtOf(withPlans));
  expect(warnings.at(-1)?.message).toContain(
    "first plan's longer amber or red clearance times at 2",
  );
});

const tempe = new URL('../../../../shared/field/tempe/UTDF.csv', import.meta.url);
if (!existsSync(tempe)) console.log(`skipped the city of Tempe: ${tempe.pathname} does not exist`);

test.runIf(existsSync(tempe))(
  'a real city of 243 signals is imported with the file’s phases, cycles, offsets and clearance times',
  () => {
    const saved = readFileSync(tempe, 'utf8');
    // Search only from the [Timeplans] section onwards, because the section for links also has an
    // `Offset` record.
    const [, timing = ''] = saved.split('[Timeplans]');
    const { intersections, links = [] } = districtOf(saved);
    expect(intersections).toHaveLength(227);
    expect(links.length).toBeGreaterThan(500);
    const valuesOf = (record: string, id: string) =>
      new RegExp(`^${record},${id},([^\r\n]*)`, 'm').exec(timing)?.[1]?.split(',') ?? [];
    /** The [Lanes] table lists the protected phase of each lane group. */
    const [, lanes = ''] = saved.split('[Lanes]');
    const lanePhases = (id: string) =>
      (new RegExp(`^Phase1,${id},([^\r\n]*)`, 'm').exec(lanes)?.[1]?.split(',') ?? [])
        // Excludes the two pedestrian columns that follow the vehicle columns.
        .slice(0, 30)
        .map(Number)
        .filter((phase) => phase > 0);
    const longer: string[] = [];
    for (const { id, groups, programs: [program] = [] } of intersections) {
      expect(program?.timetable?.cycleS).toBe(Number(valuesOf('Cycle Length', id)[0]));
      expect(program?.offsetS).toBe(Number(valuesOf('Offset', id)[0]));
      const [ambers, clearances] = [valuesOf('Yellow', id), valuesOf('AllRed', id)];
      const phases = new Set<number>();
      for (const { id: group, kind, number, amberS, redClearanceS } of groups) {
        if (kind !== 'vehicle' || !number) continue;
        phases.add(number);
        expect(amberS).toBe(Number(ambers[number - 1]));
        if (redClearanceS !== Number(clearances[number - 1])) longer.push(`${id} ${group}`);
      }
      for (const phase of lanePhases(id)) expect(phases).toContain(phase);
    }
    // This signal group belongs to two NEMA phases, so it gets the longer of their red clearance
    // times.
    expect(longer).toEqual(['90 E-sl']);
    expect(checkDistrict(districtOf(saved))).not.toHaveProperty('problems');
  },
  60_000,
);
