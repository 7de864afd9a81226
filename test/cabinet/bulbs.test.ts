/** Tests the mapping from lamp states to bulbs, and the order in which bulbs are switched. */
import { describe, expect, test } from 'vitest';
import {
  type Bulbs,
  bulbsFor,
  type ExtraBulb,
  isFlashing,
  perceiveLamp,
  switchesFor,
} from '../../cabinet/hardware/bulbs.ts';
import { priorityOf } from '../../cabinet/rules/lamp-priority.ts';
import type { Lamp } from '../../protocol/cabinet/lamp.ts';
import type { Group } from '../../protocol/district/district.ts';
import { crossing } from './crossing.ts';

const vehicle = { kind: 'vehicle' } as const;
const pedestrian = { kind: 'pedestrian' } as const;
const LAMPS: readonly Lamp[] = [
  ...(['red', 'redAmber', 'green', 'greenPermissive'] as const),
  ...(['amber', 'flashingAmber', 'flashingRed', 'dark'] as const),
];

test.each([
  ['red', 'red', 'red', 'red', 'red'],
  ['redAmber', 'red amber', 'red amber', 'red', 'red'],
  ['green', 'green', 'green', 'green', 'green'],
  ['greenPermissive', 'green', 'green', 'green', 'green'],
  ['flashingGreen', 'green', '', 'green', ''],
  ['amber', 'amber', 'amber', 'green', ''],
  ['flashingAmber', 'amber', '', '', ''],
  ['flashingRed', 'red', '', 'red', ''],
  ['dark', '', '', '', ''],
] as const)(
  '%s lights %s then %s for vehicles, and %s then %s for pedestrians',
  (lamp, light, dark, walk, wait) => {
    expect(bulbsFor(lamp, vehicle, true).join(' ')).toBe(light);
    expect(bulbsFor(lamp, vehicle, false).join(' ')).toBe(dark);
    expect(bulbsFor(lamp, pedestrian, true).join(' ')).toBe(walk);
    expect(bulbsFor(lamp, pedestrian, false).join(' ')).toBe(wait);
    expect(isFlashing(lamp, vehicle)).toBe(light !== dark);
    if (lamp !== 'flashingAmber') expect(isFlashing(lamp, pedestrian)).toBe(walk !== wait);
  },
);

test('the lit bulbs give priority exactly when the lamp state does, except in the dark half of a flash', () => {
  for (const lamp of LAMPS) {
    const taken = perceiveLamp(bulbsFor(lamp, vehicle, true));
    if (priorityOf(lamp) !== 'none') expect(priorityOf(taken)).not.toBe('none');
    else expect(priorityOf(taken)).toBe('none');
  }
});

describe('switching the bulbs of three signal groups', () => {
  const heads = crossing()
    .groups.slice(0, 3)
    .map((group, k): Group => (k === 2 ? { ...group, kind: 'pedestrian' } : group));
  const bulbs = (lamps: readonly Lamp[]): Bulbs<ExtraBulb> =>
    Object.fromEntries(heads.map((head, k) => [head.id, bulbsFor(lamps[k] ?? 'red', head, true)]));
  const releasesTraffic = (on: ReadonlySet<string>, id: string) =>
    on.has(`${id} green`) || on.has(`${id} amber`);

  /** Valid successors of each lamp state, including the state itself. */
  const NEXT: Partial<Record<Lamp, readonly Lamp[]>> = {
    red: ['red', 'redAmber', 'green'],
    redAmber: ['redAmber', 'green', 'red'],
    green: ['green', 'amber'],
    amber: ['amber', 'red'],
  };
  const all = Object.keys(NEXT) as Lamp[];
  const changes = all.flatMap((a) =>
    all.flatMap((b) =>
      (NEXT[a] ?? []).flatMap((nextA) =>
        (NEXT[b] ?? []).map((nextB) => [[a, b, 'red'] as const, [nextA, nextB, 'red'] as const]),
      ),
    ),
  );
  const names = (of: Bulbs<ExtraBulb>) =>
    Object.entries(of).flatMap(([id, list]) => list.map((bulb) => `${id} ${bulb}`));

  test('stops traffic before it releases any, and leaves no signal head dark at any step', () => {
    expect(changes).toHaveLength(100);
    for (const [before, after] of changes) {
      const on = new Set(names(bulbs(before ?? [])));
      const wanted = bulbs(after ?? []);
      const begins = heads.filter(
        ({ id }) => !releasesTraffic(on, id) && wanted[id]?.join() !== 'red',
      );
      const ends = heads.filter(
        ({ id }) => releasesTraffic(on, id) && wanted[id]?.join() === 'red',
      );
      for (const { group, bulb, isOn } of switchesFor(heads, wanted)) {
        if (isOn) on.add(`${group} ${bulb}`);
        else on.delete(`${group} ${bulb}`);
        const dark = heads.filter(({ id }) => ![...on].some((name) => name.startsWith(id)));
        expect({ before, after, dark }).toEqual({ before, after, dark: [] });
        const hasBegun = begins.some(({ id }) => releasesTraffic(on, id));
        if (hasBegun) expect(ends.filter(({ id }) => releasesTraffic(on, id))).toEqual([]);
      }
      expect([...on].sort()).toEqual(names(wanted).sort());
    }
  });
});
