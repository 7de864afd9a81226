/** Programs for SUMO show the timing of the district, and no greens that cross without yielding. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { exportPrograms } from '../../../../integrations/sumo/export/export-programs.ts';
import { ownProgramsFile } from '../../../../integrations/sumo/own-programs.ts';
import { programFile } from '../../../../integrations/sumo/program-file.ts';
import type { SumoProgram } from '../../../../integrations/sumo/signal-programs.ts';
import { readSumoNetwork } from '../../../../integrations/sumo/sumo-network.ts';
import { importUtdf } from '../../../../integrations/synchro/import-utdf.ts';
import { type RawLight, rawLights } from '../raw-network.ts';
import { hasScenarios, importText, SCENARIOS, scenarioFile, tellLeftOut } from '../read-fixture.ts';

const read = (path: string) => readFileSync(new URL(path, import.meta.url), 'utf8');
/** The same two intersections for Synchro and for SUMO. */
const streets = read('main-street.net.xml');
const timing = read('../../synchro/main-street.csv');

const synchroExport = async (utdf = timing, network = streets) =>
  exportPrograms(
    importUtdf(utdf, { name: 'main' }).district.intersections,
    await readSumoNetwork([network]),
  );

/** What a signal shows, with the seconds of the cycle; red is left out. */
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

/** Foes that are green together while none of them yields, by the network’s own text. */
const crossingIn = ({ foes, response }: RawLight, { phases }: SumoProgram): string[] =>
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

const foesIn = (network: string, programs: readonly SumoProgram[]): string[] => {
  const lights = rawLights(network);
  return programs.flatMap((program) => crossingIn(lights.get(program.light) as RawLight, program));
};

describe('the timing of Synchro', () => {
  test('is shown by the signals of the same movements, to the tenth of a second', async () => {
    const { programs } = await synchroExport();
    const [first, second] = programs;
    expect(programs.map(({ light, offsetS }) => [light, offsetS])).toEqual([
      ['1', 12.5],
      ['2', 40],
    ]);
    for (const { phases } of programs) {
      expect(phases.reduce((sum, { durationS }) => sum + durationS, 0)).toBeCloseTo(90, 6);
    }
    // From the west straight ahead, on both lanes.
    expect(shownBy(first as SumoProgram, 10)).toEqual(['G 13–45.5', 'y 45.5–49']);
    expect(shownBy(first as SumoProgram, 11)).toEqual(['G 13–45.5', 'y 45.5–49']);
    // From the west to the left: the arrow, then yielding to the oncoming traffic.
    expect(shownBy(first as SumoProgram, 12)).toEqual([
      'G 0–11',
      'y 11–14',
      'g 15–45.5',
      'y 45.5–49',
    ]);
    expect(second?.phases.some(({ state }) => state.includes('G'))).toBe(true);
  });

  test('never lets traffic cross that does not yield, also on a round green', async () => {
    const { programs } = await synchroExport();
    expect(foesIn(streets, programs)).toEqual([]);
    const [, second] = programs;
    // All of the west have one round green; who turns left there yields.
    expect(shownBy(second as SumoProgram, 11)).toEqual(['G 0–55', 'y 55–58.5']);
    expect(shownBy(second as SumoProgram, 13)).toEqual(['g 0–55', 'y 55–58.5']);
  });

  test('says by name what has no counterpart', async () => {
    const closed = streets.replace(/.*from="bay_1" to="1_11".*\n/, '');
    const rows = closed.replace(/.*<request index="12" response="0000000011000".*\n/, '');
    const { warnings } = await synchroExport(timing, rows);
    expect(warnings).toEqual([
      { place: '1', message: 'the network has no way for W-l (1.W-10 → 1.N-11)' },
    ]);
    const elsewhere = await synchroExport(timing, streets.replaceAll('to="2"', 'to="5"'));
    expect(elsewhere.programs.map(({ light }) => light)).toEqual(['1']);
    expect(elsewhere.warnings.map(({ place, message }) => `${place} ${message}`)).toEqual([
      '2 has no light in the network',
      '2 no intersection of the district has this light; SUMO keeps its program',
    ]);
  });

  test('also fits a part that was cut out of a city, whose streets end early', async () => {
    const whole = await synchroExport();
    const cut = streets.replace('from="1" to="11"', 'from="1" to="bay2"');
    expect(await synchroExport(timing, cut)).toEqual(whole);
  });

  test('leaves turns without a signal free where they yield, and else beside their neighbours', async () => {
    const free = timing.replace('Shared,2,0,3,,0,3,,', 'Shared,2,0,1,,0,3,,');
    const utdf = free.replace('PermPhase1,2,2,,2,2,', 'PermPhase1,2,2,,-1,2,');
    const { programs, warnings } = await synchroExport(utdf);
    expect(warnings).toEqual([
      { place: '2', message: 'no signal group controls 22_2 → 2_20: it always yields' },
    ]);
    expect(shownBy(programs[1] as SumoProgram, 7)).toEqual(['g 0–90']);
    expect(foesIn(streets, programs)).toEqual([]);
  });
});

test('the district of a network gives that network its own programs back', async () => {
  const network = await readSumoNetwork([streets]);
  const { district } = await importText(streets, { asFiled: true });
  const { programs, warnings } = exportPrograms(district.intersections, network);
  expect(warnings).toEqual([]);
  expect(programs.map(({ light, offsetS, phases }) => ({ light, offsetS, phases }))).toEqual(
    network.programs.map(({ light, offsetS, phases }) => ({ light, offsetS, phases })),
  );
});

test('the written file has the same programs, whatever the names of lights', async () => {
  const named = streets.replaceAll(/(tlLogic id|tl)="1"/g, '$1="a&amp;b"');
  const { programs } = await synchroExport(timing, named);
  expect(programs[0]?.light).toBe('a&b');
  const again = await readSumoNetwork(['<net>', programFile(programs), '</net>']);
  expect(again.programs).toEqual(programs);
});

test('SUMO can read them beside the network’s programs and those of a comparison', async () => {
  const { programs } = await synchroExport();
  const compared = ownProgramsFile({ programs }, { control: 'sumo-fixed' });
  const all = await readSumoNetwork([streets.replace('</net>', ''), compared, '</net>']);
  const names = [...all.programs, ...programs].map(({ light, id }) => `${light} ${id}`);
  expect(new Set(names).size).toBe(names.length);
});

tellLeftOut('exported programs of real networks');

test.runIf(hasScenarios).each(SCENARIOS)('no foes are green together in %s', async (name) => {
  const text = readFileSync(scenarioFile(name), 'utf8');
  const { district } = await importText(text, { asFiled: true });
  const { programs } = exportPrograms(district.intersections, await readSumoNetwork([text]));
  expect(programs.length).toBeGreaterThan(0);
  expect(foesIn(text, programs)).toEqual([]);
});
