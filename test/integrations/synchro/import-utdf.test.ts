/** Districts of Synchro’s UTDF files have the timing of the file, however it was saved. */
import { existsSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { importUtdf } from '../../../integrations/synchro/import-utdf.ts';
import type { Lamp } from '../../../protocol/cabinet/lamp.ts';
import { checkDistrict } from '../../../protocol/district/check-district.ts';
import { type City, createCity } from '../../../simulation/district/city.ts';

const text = readFileSync(new URL('main-street.csv', import.meta.url), 'utf8');
const districtOf = (from: string) => importUtdf(from, { name: 'main' }).district;
const [first, second] = districtOf(text).intersections;

test('phases, ambers, clearances, cycle and offset are those of the file', () => {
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
    // The arrow, then as long as the traffic straight ahead beside it.
    'W-l': [
      { fromS: 0, untilS: 11 },
      { fromS: 15, untilS: 45.5, permissive: true, amberS: 3.5 },
    ],
  });
});

test('stages, and who yields to whom, follow from rings and barriers', () => {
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

test('streets lead over bends, in metres', () => {
  expect(districtOf(text).links).toEqual([
    expect.objectContaining({ from: '2', to: '1', lengthM: 304.8, speedMps: 17.88, lanes: 2 }),
    expect.objectContaining({ from: '1', to: '2', toGroups: ['W-srl'] }),
  ]);
});

test.each([
  ['Windows', text.replaceAll('\n', '\r\n')],
  ['a spreadsheet, padded', text.replace(/^.*$/gm, (line) => `${line},,,`)],
  [
    'a spreadsheet with decimal commas',
    text.replaceAll(',', ';').replaceAll(/(\d)\.(\d)/g, '$1,$2'),
  ],
  ['a program that writes tabs', text.replaceAll(',', '\t')],
  ['somebody who added a title', `Main Street\n\n${text}`],
  ['a program that writes small letters', text.toLowerCase()],
])('a file saved by %s gives the same district', (_, saved) => {
  expect(districtOf(saved)).toEqual(districtOf(text));
});

test.each([
  [text.replace('[Phases]', '[Other]'), 'it has no table [Phases]'],
  [text.replace('Yellow,1,3,', 'Yellow,1,,'), 'phase 1 of node 1 has no Yellow in [Phases]'],
  [text.replace(/^Cycle Length,2.*$/m, ''), 'node 2 has no Cycle Length in [Timeplans]'],
  [text.replace(/^BRP.*$/gm, ''), 'node 1 has no BRP in [Phases]'],
])('an incomplete file is refused with the reason', (damaged, reason) => {
  expect(() => districtOf(damaged)).toThrow(reason);
});

test.each([
  ['Phase1,2,,2,,,2,,,1,,,1,,,', 'Phase1,2,,2,,,2,,,2,,,1,,,', 'it is left out', ['1']],
  ['Phase1,2,,2,', 'Phase1,2,2,2,', 'whoever turns yields on a round green', ['1', '2']],
])('traffic that would cross in one phase is found: %s', (filed, wrong, end, left) => {
  const { district, warnings } = importUtdf(text.replace(filed, wrong), { name: 'main' });
  expect(warnings[0]?.message).toContain(`cross in the same phase: ${end}`);
  expect(district.intersections.map(({ id }) => id)).toEqual(left);
});

/** The side street of node 1 comes from the south-west, and its right turn has an arrow in phase 1. */
const skewed = text
  .replace('INTID,NB,SB', 'INTID,NE,SW')
  .replace('NBL,NBT,NBR,SBL,SBT,SBR', 'NEL,NET,NER,SWL,SWT,SWR')
  .replace('Phase1,1,3,8,,', 'Phase1,1,3,8,1,');

test('where streets meet at a slant, turns cross only if the streets that they lead to say so', () => {
  expect(importUtdf(skewed, { name: 'main' }).warnings).toEqual([]);
  const wrong = skewed.replace('Phase1,1,3,8,1,', 'Phase1,1,1,8,1,');
  expect(districtOf(wrong).intersections.map(({ id }) => id)).toEqual(['2']);
});

test.each([
  ['within the cycle', '0,13,50.5,62.5,0,15,50.5,62.5', 13],
  ['over its end', '76,89,36.5,48.5,76,1,36.5,48.5', 89],
])('lamps of phases in both rings have one green %s', (_, starts, fromS) => {
  const both = text
    .replace('Phase1,1,3,8,,7,4,,5,2,,1,6,,,', 'Phase1,1,3,8,,7,4,,5,2,2,1,6\nPhase2,1,,,,,,,,,6')
    .replace(/^LocalStart,1,.*/m, `LocalStart,1,${starts}`);
  expect(districtOf(both).intersections[0]?.programs?.[0]?.timetable?.greens['W-r']).toEqual([
    { fromS, untilS: fromS + 32.5 },
  ]);
});

test('vehicles whose split is below their minimum green are served by stages, in step with the file', () => {
  const short = text
    .replace('MinGreen,2,10,8', 'MinGreen,2,10,25.1')
    .replace('LocalStart,2,0,60', 'LocalStart,2,5,65');
  const { district, warnings } = importUtdf(short, { name: 'main' });
  expect(warnings[0]?.message).toContain('too short for the minimum green of S-srl, N-srl');
  const [program] = district.intersections[1]?.programs ?? [];
  expect(program).toMatchObject({ offsetS: 45, steps: [{ splitS: 60 }, { splitS: 30 }] });
  expect(program).not.toHaveProperty('timetable');
});

test('an overlap stays green into a phase that is too short for its minimum green alone', () => {
  const overlap = text.replace(/^Phase1,1,.*/m, 'Phase1,1,3,8,,7,4,,5,2,2,1,6\nPhase2,1,,,,,,,,,3');
  const greens = districtOf(overlap).intersections[0]?.programs?.[0]?.timetable?.greens;
  expect(greens?.['W-r']).toEqual([{ fromS: 13, untilS: 57.5 }]);
});

test('a phase that is too short for lamps which have another green is named', () => {
  const { warnings } = importUtdf(text.replace('MinGreen,1,5,', 'MinGreen,1,10,'), {
    name: 'main',
  });
  expect(warnings[0]?.message).toContain('E-l in phase 1: skipped under fixed control');
});

test('a city runs it, and under fixed control to the second', async () => {
  const made = districtOf(text);
  const checked = checkDistrict({
    ...made,
    intersections: made.intersections.map((one) => ({ ...one, control: 'fixed' as const })),
  });
  if ('problems' in checked) throw new Error(JSON.stringify(checked.problems));
  const greens: { atMs: number; lamp: Lamp | undefined }[] = [];
  let running: City | undefined;
  const city = createCity({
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

/** The same streets with a second timing plan, as Synchro writes several. */
const withPlans = text.replace(/\[Timeplans\][\s\S]*/, (timing) => {
  const planned = (id: string, given: string) =>
    given.replace(/^([\w ]+,)(\w+,)/gm, (_, name: string, node: string) =>
      node === 'INTID,' ? `${name}${node}PLANID,` : `${name}${node}${id},`,
    );
  const evening = timing
    .replace('Offset,1,12.5', 'Offset,1,20')
    .replace('MinGreen,2,10', 'MinGreen,2,12');
  return planned('AM', timing) + planned('PM', evening);
});

test('of several timing plans the one that is named is imported, and else all that fit to the first', () => {
  const morning = importUtdf(withPlans, { name: 'main', plan: 'AM' });
  expect(morning.district).toEqual(districtOf(text));
  expect(morning.warnings).toEqual([
    { place: 'timing plan AM', message: 'is imported; the file also has PM' },
  ]);
  const evening = importUtdf(withPlans, { name: 'main', plan: 'pm' }).district.intersections;
  expect(evening[0]?.programs?.[0]?.offsetS).toBe(20);
  expect(evening[1]?.groups.map(({ minGreenS }) => minGreenS)).toEqual([8, 8, 12, 12]);
  expect(() => importUtdf(withPlans, { name: 'main', plan: 'noon' })).toThrow(
    'it has no timing plan noon, but AM, PM',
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
  ['Cycle Length,2,PM,90', 'Cycle Length,2,PM,60', 'lacks 2: their cycle is not 90 s'],
  ['Yellow,2,PM,3.5', 'Yellow,2,PM,4', 'lacks 2: their phases or changes are others'],
  [
    'LocalStart,1,PM,0,13',
    'LocalStart,1,PM,60,13',
    'lacks 1: the order of their phases is another',
  ],
  [
    'MinGreen,1,PM,5,10,5,8',
    'MinGreen,1,PM,5,10,5,',
    'lacks 1: their phases or changes are others',
  ],
  ['Cycle Length,1,PM,90', 'Cycle Length,1,PM,', 'lacks 1, 2: it has no complete timing for them'],
])(
  'what does not fit to the first plan is named and left out: %s as %s',
  (filed, other, reason) => {
    const { district, warnings } = importUtdf(withPlans.replace(filed, other), { name: 'main' });
    expect(warnings).toContainEqual({ place: 'timing plan PM', message: reason });
    expect(district.plans?.[0]?.intersections).toHaveLength(2);
    expect(district.plans?.[1]?.intersections.length ?? 0).toBeLessThan(2);
    expect(checkDistrict(district)).not.toHaveProperty('problems');
  },
);

test('what the first plan lacks is in no other, or that would be in force all day', () => {
  const short = withPlans.replace('Cycle Length,2,AM,90', 'Cycle Length,2,AM,60');
  expect(districtOf(short).plans?.map((one) => one.intersections.map(({ id }) => id))).toEqual([
    ['1'],
    ['1'],
  ]);
});

test('a stage that is too short for its crossing gets time from the others, and the main street keeps its start', () => {
  const slow = withPlans.replaceAll(',,12,,14,,12,,14', ',,12,,24,,12,,14');
  const { district, warnings } = importUtdf(slow, { name: 'main' });
  const [part] = district.plans?.[1]?.intersections ?? [];
  // Filed: 15, 35.5, 12 and 27.5 from second 20.
  // The last needs 8 + 24; the others can spare 6, 13.5 and 3.
  expect(part?.splits.map(({ splitS }) => splitS)).toEqual([13.8, 32.8, 11.4, 32]);
  expect(part?.offsetS).toBe(21.2);
  expect(warnings.at(-1)?.message).toContain('has other splits at 1 (4.5 s)');
  expect(checkDistrict(district)).not.toHaveProperty('problems');
});

test('an intersection whose minimums exceed the cycle is in no plan', () => {
  const slow = withPlans.replaceAll(',,12,,14,,12,,14', ',,12,,60,,12,,14');
  const { district, warnings } = importUtdf(slow, { name: 'main' });
  expect(district.plans?.[0]?.intersections.map(({ id }) => id)).toEqual(['2']);
  expect(warnings.at(-2)?.message).toContain('lacks 1: the cycle is too short');
  expect(warnings.at(-1)?.message).toBe('lacks all that AM lacks');
});

test('a plan with shorter ambers has those of the first', () => {
  const { district, warnings } = importUtdf(withPlans.replace('Yellow,2,PM,3.5', 'Yellow,2,PM,3'), {
    name: 'main',
  });
  expect(district).toEqual(districtOf(withPlans));
  expect(warnings.at(-1)?.message).toContain('longer ambers or clearances of the first plan at 2');
});

const tempe = new URL('../../../../shared/field/tempe/UTDF.csv', import.meta.url);
if (!existsSync(tempe)) console.log(`left out: the city of Tempe, ${tempe.pathname} is absent`);

test.runIf(existsSync(tempe))(
  'a real city of 243 signals has the file’s phases, cycles, offsets, ambers and red clearances',
  () => {
    const saved = readFileSync(tempe, 'utf8');
    // Streets have an `Offset`, too.
    const [, timing = ''] = saved.split('[Timeplans]');
    const { intersections, links = [] } = districtOf(saved);
    expect(intersections).toHaveLength(227);
    expect(links.length).toBeGreaterThan(500);
    const valuesOf = (record: string, id: string) =>
      new RegExp(`^${record},${id},([^\r\n]*)`, 'm').exec(timing)?.[1]?.split(',') ?? [];
    /** The phases that give the lanes of a node a green of their own. */
    const [, lanes = ''] = saved.split('[Lanes]');
    const lanePhases = (id: string) =>
      (new RegExp(`^Phase1,${id},([^\r\n]*)`, 'm').exec(lanes)?.[1]?.split(',') ?? [])
        // Two columns for people follow.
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
    // Its lamps belong to two phases, and clear as the longer one does.
    expect(longer).toEqual(['90 E-sl']);
    expect(checkDistrict(districtOf(saved))).not.toHaveProperty('problems');
  },
  60_000,
);
