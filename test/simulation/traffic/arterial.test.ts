/** Tests that the bundled arterial district is consistent and that its plan is a green wave. */
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { conflictsOf, stageSecondsMin } from '../../../protocol/district/check-intersection.ts';
import { greenGroupsOf } from '../../../protocol/district/queries.ts';
import { readDistrict } from '../../../runtime/district/files/district-file.ts';
import { layOutCorridors } from '../../../simulation/time-space/corridor.ts';
import { computePlannedBand } from '../../../simulation/time-space/green-band.ts';

const district = readDistrict(
  fileURLToPath(new URL('../../../districts/arterial.json', import.meta.url)),
);

/**
 * Returns the points at which a movement enters and leaves the junction. Points are numbered
 * clockwise over the arms N, E, S and W, each with an entry and an exit.
 */
const chord = (from: string, to: string): [number, number] => {
  const arm = (name: string) => 'NESW'.indexOf(name.at(-1) ?? '');
  return [arm(from) * 2, arm(to) * 2 + 1];
};

const cross = (a: [number, number], b: [number, number]): boolean => {
  if (a[0] === b[0]) return false;
  if (a[1] === b[1]) return true;
  const isBetween = (point: number) => point > Math.min(...a) && point < Math.max(...a);
  return isBetween(b[0]) !== isBetween(b[1]);
};

describe('the arterial', () => {
  test('has six intersections in a row, controlled by six nodes and linked in both directions', () => {
    expect(district.intersections.map(({ id, node }) => `${id} ${node}`)).toEqual(
      [1, 2, 3, 4, 5, 6].map((k) => `a${k} n${k}`),
    );
    expect(district.expect).toBe(6);
    expect(district.links).toHaveLength(10);
    for (const { from, to, lengthM } of district.links) {
      const [x = 0, y = 0] = [from, to].map(
        (end) => district.intersections.find(({ id }) => id === end)?.position[0],
      );
      expect(lengthM).toBe(Math.abs(x - y));
    }
  });

  test('lists exactly the signal groups whose movements cross as conflicts', () => {
    for (const { groups, conflicts } of district.intersections) {
      const ways = groups.map(({ id, kind, movements = [] }) => ({ id, kind, movements }));
      const expected = ways.flatMap((a, k) =>
        ways.slice(k + 1).flatMap((b) => {
          const meets = a.movements.some((m) =>
            b.movements.some((n) => {
              const walks = [a, b].filter(({ kind }) => kind === 'pedestrian').length;
              if (walks === 2) return false;
              if (walks === 0) return cross(chord(m.from, m.to), chord(n.from, n.to));
              const [walk, drive] = a.kind === 'pedestrian' ? [m, n] : [n, m];
              const arm = walk.from.replace('-walk', '');
              return drive.from === arm || drive.to === arm;
            }),
          );
          return meets ? [[a.id, b.id]] : [];
        }),
      );
      expect(conflicts).toEqual(expected);
    }
  });

  test('has no stage with conflicting greens, and serves every signal group in some stage', () => {
    for (const intersection of district.intersections) {
      const table = conflictsOf(intersection);
      for (const stage of intersection.stages) {
        const lit = greenGroupsOf(stage);
        const isPermissive = (id: string) => stage.permissive?.includes(id) ?? false;
        for (const a of lit) {
          for (const b of lit) {
            if (a === b) continue;
            expect(table.allows(a, isPermissive(a), b, isPermissive(b))).toBe(true);
            const isFoe = intersection.conflicts.some(
              (pair) => pair.includes(a) && pair.includes(b),
            );
            expect(isFoe && !isPermissive(a) && !isPermissive(b)).toBe(false);
          }
        }
      }
      const served = new Set(intersection.stages.flatMap(greenGroupsOf));
      expect(served.size).toBe(intersection.groups.length);
    }
  });

  test('has a plan with a green band of at least 17 s through all intersections in both directions', () => {
    const [plan] = district.plans;
    expect(plan?.cycleS).toBe(70);
    const ways = layOutCorridors(district)[0]?.ways ?? [];
    const bands = ways.map((way) => plan && computePlannedBand(way, plan));
    expect(bands.map((band) => band?.stops)).toEqual([6, 6]);
    for (const band of bands) expect(band?.widthMs).toBeGreaterThanOrEqual(17_000);
    for (const intersection of district.intersections) {
      const planned = plan?.intersections.find(({ id }) => id === intersection.id);
      for (const { stage, splitS } of planned?.splits ?? []) {
        const found = intersection.stages.find(({ id }) => id === stage);
        expect(found && splitS >= stageSecondsMin(intersection, found)).toBe(true);
      }
    }
  });
});
