/**
 * A district imported from a Synchro UTDF file has the file's timing, regardless of how the file
 * was saved.
 */

import { existsSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { importUtdf } from '../../../formats/synchro/import/import-utdf.ts';
import type { Lamp } from '../../../protocol/cabinet/lamp.ts';
import { checkDistrict } from '../../../protocol/district/check-district.ts';
import { createSimulation, type Simulation } from '../../../simulation/district/simulation.ts';
import { FRAME_BYTES_MAX } from '../../../transport/transport.ts';
import { externalData } from '../../external-data.ts';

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
  expect(first?.stages.map(({ id }) => id)).toEqual(['1+5', '2+5', '2+6', '3+7', '4+8']);
  expect(first?.stages[2]).toMatchObject({
    green: expect.arrayContaining(['W-sr', 'E-sr', 'W-ped', 'E-ped']),
    permissive: ['W-l', 'E-l'],
  });
  expect(first?.adaptiveStages?.map(({ id }) => id)).toEqual(['1+6', '3+8', '4+7']);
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

const tempe = externalData('field/tempe/UTDF.csv');
if (!existsSync(tempe)) console.log(`skipped the city of Tempe: ${tempe} does not exist`);

test.runIf(existsSync(tempe))(
  'a real city of 243 signals is imported with the file’s phases, cycles, offsets and clearance times',
  () => {
    const saved = readFileSync(tempe, 'utf8');
    // Search only from the [Timeplans] section onwards, because the section for links also has an
    // `Offset` record.
    const [, timing = ''] = saved.split('[Timeplans]');
    const district = districtOf(saved);
    const { intersections, links = [], plans = [] } = district;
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
    expect(longer).toEqual([]);
    expect(checkDistrict(district)).not.toHaveProperty('problems');
    expect(plans[0]?.intersections).toHaveLength(227);
    expect(JSON.stringify(plans[0]).length).toBeLessThan(FRAME_BYTES_MAX / 4);
  },
);
