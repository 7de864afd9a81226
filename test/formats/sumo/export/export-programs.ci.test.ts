/**
 * Exported SUMO programs reproduce the district's timing, and never show conflicting greens unless
 * one of them yields.
 */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { exportPrograms } from '../../../../formats/sumo/export/export-programs.ts';
import { readSumoNetwork } from '../../../../formats/sumo/network/sumo-network.ts';
import { formatProgramFile } from '../../../../formats/sumo/programs/program-file.ts';
import type { SumoProgram } from '../../../../formats/sumo/programs/signal-programs.ts';
import { importUtdf } from '../../../../formats/synchro/import/import-utdf.ts';
import { formatBaselinePrograms } from '../../../../studies/drive/simulator/baseline-programs.ts';
import { type RawLight, rawLights } from '../raw-network.ts';
import {
  hasScenarios,
  importText,
  SCENARIOS,
  scenarioFile,
  warnIfScenariosMissing,
} from '../read-fixture.ts';

const read = (path: string) => readFileSync(new URL(path, import.meta.url), 'utf8');
/** The same two intersections as a SUMO network and as a Synchro file. */
const streets = read('main-street.net.xml');
const timing = read('../../synchro/main-street.csv');

const synchroExport = async (utdf = timing, network = streets) =>
  exportPrograms(
    importUtdf(utdf, { name: 'main' }).district.intersections,
    await readSumoNetwork([network]),
  );

/**
 * Lists the non-red intervals of a link, each with its state and its start and end in the cycle.
 */
const shownBy = ({ phases }: SumoProgram, link: number): string[] => {
  const spans: { letter: string; fromS: number; untilS: number }[] = [];
  let atS = 0;
  for (const { durationS, state } of phases) {
    const [letter = '', last] = [state[link], spans.at(-1)];
    if (last?.letter === letter) last.untilS += durationS;
    else spans.push({ letter, fromS: atS, untilS: atS + durationS });
    atS += durationS;
  }
  return spans
    .filter(({ letter }) => letter !== 'r')
    .map(({ letter, fromS, untilS }) => `${letter} ${+fromS.toFixed(3)}–${+untilS.toFixed(3)}`);
};

/**
 * Lists conflicting links that are green together while neither yields, according to the raw
 * network XML.
 */
const findConflicts = ({ foes, response }: RawLight, { phases }: SumoProgram): string[] =>
  phases.flatMap(({ state }) =>
    [...foes].flatMap(([a, others]) =>
      [...others].flatMap((b) => {
        const yields = (one: number, other: number) =>
          state[one] === 'g' && response.get(one)?.has(other) === true;
        const isLit = /g/i.test(state[a] ?? '') && /g/i.test(state[b] ?? '');
        return isLit && !yields(a, b) && !yields(b, a) ? [`${state}: ${a} and ${b}`] : [];
      }),
    ),
  );

const findAllConflicts = (network: string, programs: readonly SumoProgram[]): string[] => {
  const lights = rawLights(network);
  return programs.flatMap((program) =>
    findConflicts(lights.get(program.light) as RawLight, program),
  );
};

describe('Synchro timing', () => {
  test('is exported to the links of the same movements, to a tenth of a second', async () => {
    const { programs } = await synchroExport();
    const [first, second] = programs;
    expect(programs.map(({ light, offsetS }) => [light, offsetS])).toEqual([
      ['1', 12.5],
      ['2', 40],
    ]);
    for (const { phases } of programs) {
      expect(phases.reduce((sum, { durationS }) => sum + durationS, 0)).toBeCloseTo(90, 6);
    }
    // Links 10 and 11 are the two through lanes from the west.
    expect(shownBy(first as SumoProgram, 10)).toEqual(['G 13–45.5', 'y 45.5–49']);
    expect(shownBy(first as SumoProgram, 11)).toEqual(['G 13–45.5', 'y 45.5–49']);
    // Link 12 is the left turn from the west: first protected, then permissive.
    expect(shownBy(first as SumoProgram, 12)).toEqual([
      'G 0–11',
      'y 11–14',
      'g 15–45.5',
      'y 45.5–49',
    ]);
    expect(second?.phases.some(({ state }) => state.includes('G'))).toBe(true);
  });

  test('never gives green to conflicting movements unless one yields, even on a circular green', async () => {
    const { programs } = await synchroExport();
    expect(findAllConflicts(streets, programs)).toEqual([]);
    const [, second] = programs;
    // All movements from the west share one circular green signal (no arrow), so the left turn is
    // permissive.
    expect(shownBy(second as SumoProgram, 11)).toEqual(['G 0–55', 'y 55–58.5']);
    expect(shownBy(second as SumoProgram, 13)).toEqual(['g 0–55', 'y 55–58.5']);
  });

  test('causes a warning for each movement or traffic light that cannot be matched', async () => {
    const closed = streets.replace(/.*from="bay_1" to="1_11".*\n/, '');
    const rows = closed.replace(/.*<request index="12" response="0000000011000".*\n/, '');
    const { warnings } = await synchroExport(timing, rows);
    expect(warnings).toEqual([
      { place: '1', message: 'the network has no connection for W-l (1.W-10 → 1.N-11)' },
    ]);
    const elsewhere = await synchroExport(timing, streets.replaceAll('to="2"', 'to="5"'));
    expect(elsewhere.programs.map(({ light }) => light)).toEqual(['1']);
    expect(elsewhere.warnings.map(({ place, message }) => `${place} ${message}`)).toEqual([
      '2 has no traffic light in the network',
      '2 no intersection of the district matches this traffic light; SUMO keeps its program',
    ]);
  });

  test('also matches a cropped network whose streets end early', async () => {
    const whole = await synchroExport();
    const cut = streets.replace('from="1" to="11"', 'from="1" to="bay2"');
    expect(await synchroExport(timing, cut)).toEqual(whole);
  });

  test('leaves an unsignalised turn permissive if the network makes it yield', async () => {
    const free = timing.replace('Shared,2,0,3,,0,3,,', 'Shared,2,0,1,,0,3,,');
    const utdf = free.replace('PermPhase1,2,2,,2,2,', 'PermPhase1,2,2,,-1,2,');
    const { programs, warnings } = await synchroExport(utdf);
    expect(warnings).toEqual([
      { place: '2', message: 'no signal group controls 22_2 → 2_20: it always yields' },
    ]);
    expect(shownBy(programs[1] as SumoProgram, 7)).toEqual(['g 0–90']);
    expect(findAllConflicts(streets, programs)).toEqual([]);
  });
});

test('exporting an imported district reproduces the network’s programs', async () => {
  const network = await readSumoNetwork([streets]);
  const { district } = await importText(streets, { keepsExistingTimes: true });
  const { programs, warnings } = exportPrograms(district.intersections, network);
  expect(warnings).toEqual([]);
  expect(programs.map(({ light, offsetS, phases }) => ({ light, offsetS, phases }))).toEqual(
    network.programs.map(({ light, offsetS, phases }) => ({ light, offsetS, phases })),
  );
});

test('the program file round-trips, even if a traffic light id needs XML escaping', async () => {
  const named = streets.replaceAll(/(tlLogic id|tl)="1"/g, '$1="a&amp;b"');
  const { programs } = await synchroExport(timing, named);
  expect(programs[0]?.light).toBe('a&b');
  const reparsed = await readSumoNetwork(['<net>', formatProgramFile(programs), '</net>']);
  expect(reparsed.programs).toEqual(programs);
});

test('exported program ids do not collide with those of the network or of the baseline programs', async () => {
  const { programs } = await synchroExport();
  const compared = formatBaselinePrograms({ programs }, { control: 'sumo-fixed' });
  const all = await readSumoNetwork([streets.replace('</net>', ''), compared, '</net>']);
  const names = [...all.programs, ...programs].map(({ light, id }) => `${light} ${id}`);
  expect(new Set(names).size).toBe(names.length);
});

warnIfScenariosMissing('the export of programs for real networks');

test.runIf(hasScenarios).each(SCENARIOS)(
  'no conflicting links are green together in %s',
  async (name) => {
    const text = readFileSync(scenarioFile(name), 'utf8');
    const { district } = await importText(text, { keepsExistingTimes: true });
    const { programs } = exportPrograms(district.intersections, await readSumoNetwork([text]));
    expect(programs.length).toBeGreaterThan(0);
    expect(findAllConflicts(text, programs)).toEqual([]);
  },
);
