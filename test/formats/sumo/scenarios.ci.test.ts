/**
 * Checks on seven real networks that no imported stage gives green to two conflicting links, unless
 * one is permissive and must yield. The reference is a second network parser that shares no code
 * with the importer.
 */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { checkDistrict } from '../../../protocol/district/check-district.ts';
import { conflictsOf } from '../../../protocol/district/check-intersection.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { filteredPairs, listOncomingTurns, rawLights } from './raw-network.ts';
import {
  hasScenarios,
  importText,
  SCENARIOS,
  type Scenario,
  scenarioFile,
  warnIfScenariosMissing,
} from './read-fixture.ts';

warnIfScenariosMissing(
  'the check of the seven imported scenarios against their right-of-way matrices',
);

/**
 * The number of conflicting link pairs in which a permissive link (`g`) yields to a protected link
 * (`G`), according to the scenarios' documentation.
 */
const FILTERED: Record<Scenario, number> = {
  arterial4x4: 32,
  cologne1: 16,
  cologne3: 38,
  cologne8: 73,
  grid4x4: 0,
  ingolstadt1: 3,
  ingolstadt7: 27,
};

const cache = new Map<Scenario, ReturnType<typeof parseAndImport>>();

const parseAndImport = async (name: Scenario) => {
  const text = readFileSync(scenarioFile(name), 'utf8');
  return { lights: rawLights(text), ...(await importText(text)) };
};

/** Returns the output of both the importer and the reference parser. Results are cached. */
const loadScenario = (name: Scenario) => {
  const reading = cache.get(name) ?? parseAndImport(name);
  cache.set(name, reading);
  return reading;
};

/** Maps each link index to its signal group. */
const groupsByLink = ({ groups }: Intersection): Map<number, string> =>
  new Map(groups.flatMap(({ id, movements = [] }) => movements.map(({ link }) => [link, id])));

describe.skipIf(!hasScenarios).each(SCENARIOS)('%s', (name) => {
  test('is imported as a valid district, without warnings except about short lanes', async () => {
    const { district, warnings, lights } = await loadScenario(name);
    expect(checkDistrict(district)).toHaveProperty('district');
    const shortLanes = 'lanes 124812856#1_1, 124812856#1_2, 124812856#1_3';
    expect(warnings.map(({ message }) => message.split(' are too short')[0])).toEqual(
      name === 'ingolstadt7' ? [shortLanes] : [],
    );
    expect(district.intersections.map(({ id }) => id)).toEqual([...lights.keys()]);
  });

  test('gives green to two conflicting links only if one is permissive and must yield', async () => {
    const { district, lights } = await loadScenario(name);
    for (const intersection of district.intersections) {
      const raw = lights.get(intersection.id);
      expect(raw?.foes.size).toBeGreaterThan(0);
      for (const { id, green, permissive = [] } of intersection.stages) {
        const linksOf = (groups: string[]) =>
          [...groupsByLink(intersection)].filter(([, group]) => groups.includes(group));
        const protectedLinks = linksOf(green).map(([link]) => link);
        const permissiveLinks = linksOf(permissive).map(([link]) => link);
        const location = `${intersection.id} ${id}`;
        for (const a of [...protectedLinks, ...permissiveLinks]) {
          for (const b of raw?.foes.get(a) ?? []) {
            expect(protectedLinks.includes(a) && protectedLinks.includes(b), location).toBe(false);
            const isHeld = (x: number, y: number) =>
              permissiveLinks.includes(x) && raw?.response.get(x)?.has(y);
            const isLit = protectedLinks.includes(b) || permissiveLinks.includes(b);
            expect(!isLit || isHeld(a, b) || isHeld(b, a), `${location}: ${a} and ${b}`).toBe(true);
          }
        }
      }
    }
  });

  test('lists every pair of foes or oncoming turns as a conflict, and no other pair', async () => {
    const { district, lights } = await loadScenario(name);
    for (const intersection of district.intersections) {
      const groups = groupsByLink(intersection);
      const pair = (a: string | undefined, b: string | undefined) => [a, b].sort().join(' ');
      const raw = lights.get(intersection.id) ?? expect.unreachable();
      const foes = [...raw.foes].flatMap(([a, others]) => [...others].map((b) => [a, b] as const));
      const expected = [...foes, ...listOncomingTurns(raw)].map(([a, b]) =>
        pair(groups.get(a), groups.get(b)),
      );
      const found = intersection.conflicts.map(([a, b]) => pair(a, b));
      expect(found.sort()).toEqual([...new Set(expected)].sort());
    }
  });

  test('imports each permissive turn as a yield relation between its groups', async () => {
    const { district, lights } = await loadScenario(name);
    let count = 0;
    for (const intersection of district.intersections) {
      const raw = lights.get(intersection.id);
      const groups = groupsByLink(intersection);
      const table = conflictsOf(intersection);
      for (const [a, b] of raw ? filteredPairs(raw) : []) {
        count++;
        expect(table.yields(groups.get(a) ?? '', groups.get(b) ?? '')).toBe(true);
      }
    }
    expect(count).toBe(FILTERED[name]);
  });

  test('has one stage for each network state without yellow', async () => {
    const { district, lights } = await loadScenario(name);
    for (const intersection of district.intersections) {
      const groups = [...groupsByLink(intersection)];
      const as = (state: string, letter: string) =>
        [...new Set(groups.flatMap(([link, id]) => (state[link] === letter ? [id] : [])))].sort();
      const states = lights.get(intersection.id)?.states.filter((state) => !/y/i.test(state)) ?? [];
      const expected = states.map((state) => JSON.stringify([as(state, 'G'), as(state, 'g')]));
      const stages = intersection.stages.map(({ green, permissive = [] }) =>
        JSON.stringify([[...green].sort(), [...permissive].sort()]),
      );
      expect(stages.sort()).toEqual([...new Set(expected)].sort());
      expect(intersection.programs).toHaveLength(1);
    }
  });
});

describe.skipIf(!hasScenarios)('gneJ210 of ingolstadt7', () => {
  test('lists lanes that leave one edge and merge, and gives them green together', async () => {
    const { district, lights } = await loadScenario('ingolstadt7');
    const junction = district.intersections.find(({ id }) => id === 'gneJ210');
    if (!junction) throw new Error('no gneJ210');
    expect([...(lights.get('gneJ210')?.sameEdge ?? [])].sort(([a], [b]) => a - b)).toEqual([
      [6, new Set([8])],
      [7, new Set([9])],
      [8, new Set([6])],
      [9, new Set([7])],
    ]);
    const groups = groupsByLink(junction);
    expect(junction.merges).toEqual([[groups.get(6), groups.get(8)]]);
    expect([groups.get(6), groups.get(8)]).toEqual([groups.get(7), groups.get(9)]);
    expect(junction.conflicts).not.toContainEqual([groups.get(6), groups.get(8)]);
    const together = junction.stages.filter(
      ({ green }) => green.includes(groups.get(6) ?? '') && green.includes(groups.get(8) ?? ''),
    );
    expect(together).toHaveLength(1);
  });
});

describe.skipIf(!hasScenarios)('grid4x4', () => {
  test('marks every right turn as allowed on red after stopping', async () => {
    const { district } = await loadScenario('grid4x4');
    for (const { groups } of district.intersections) {
      for (const { movements = [] } of groups) {
        for (const { direction, stopThenTurn = false } of movements) {
          expect(stopThenTurn).toBe(direction === 'r');
        }
      }
    }
  });

  test('links each intersection with its neighbours, in both directions', async () => {
    const { district } = await loadScenario('grid4x4');
    expect(district.links).toHaveLength(48);
    for (const { lengthM } of district.links ?? []) expect(lengthM).toBeCloseTo(300, 0);
  });
});
