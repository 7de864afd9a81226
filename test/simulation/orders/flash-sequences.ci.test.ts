/**
 * Runs intersections from `greenwave new` into and out of flash, dark and preemption, on one node
 * and shared between two. The simulation's safety checker enforces the stated sequences.
 */
import { describe, expect, test } from 'vitest';
import type { Description } from '../../../formats/intersection-design/description.ts';
import { designIntersection } from '../../../formats/intersection-design/design.ts';
import { isGreen, type Lamps } from '../../../protocol/cabinet/lamp.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { orderedFlashOf } from '../../../protocol/district/flash-displays.ts';
import type { Command } from '../../../protocol/district/log/log-commands.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import { withDefaults } from '../../../protocol/district/resolved-district.ts';
import { createSimulation } from '../../../simulation/district/simulation.ts';
import { junction } from '../../protocol/district/junction.ts';

const design = (description: Omit<Description, 'layout'>): Intersection => {
  const [site] = designIntersection({ layout: 'crossroads', ...description }).district
    .intersections;
  if (!site) throw new Error('no intersection');
  return site;
};

/** Moves the signal groups that match `moved` to a second node. */
const share = ({ node: _, ...site }: Intersection, moved = /^[NS]/): Intersection => ({
  ...site,
  nodes: Object.fromEntries(site.groups.map(({ id }) => [id, moved.test(id) ? 'n2' : 'n1'])),
});

const start = (site: Intersection) => {
  const log: { readonly atS: number; readonly lamps: Lamps }[] = [];
  const errors: string[] = [];
  const city = createSimulation({
    seed: 1,
    district: withDefaults({ name: 'town', expect: nodesOf(site).length, intersections: [site] }),
    shown: ({ t, lamps }) => log.push({ atS: t / 1000, lamps }),
    journal: (line) => {
      if (line.kind === 'error' && line.message.includes('stays red')) errors.push(line.message);
    },
  });
  city.start();
  const lamps = () => log.at(-1)?.lamps ?? {};
  const wait = (seconds: number) => city.run(city.now() + seconds * 1000);
  const propose = (command: Command) => city.node('n1').propose(command);
  const changesOf = (id: string) =>
    log
      .filter((line, k) => line.lamps[id] !== log[k - 1]?.lamps[id])
      .map((line) => ({ atS: line.atS, lamp: line.lamps[id] }));
  return {
    city,
    log,
    errors,
    lamps,
    wait,
    propose,
    changesOf,
    history: (id: string) =>
      changesOf(id)
        .map(({ lamp }) => lamp)
        .join(' '),
    order: (order: 'flash' | 'dark') =>
      propose({ kind: 'order.give', intersection: site.id, order }),
    normal: () => propose({ kind: 'order.end', intersection: site.id }),
    waitFor: async (id: string, lamp: string) => {
      for (let k = 0; k < 1500 && lamps()[id] !== lamp; k += 1) await wait(0.2);
      expect(lamps()[id]).toBe(lamp);
    },
  };
};

describe.each([
  ['US', 'flashingAmber'],
  ['GB', 'dark'],
  ['DE', 'dark'],
])('%s', (country, mainLamp) => {
  const site = design({ country, permissive: 'oncoming', crossings: 'all' });

  test.each([
    ['one node', site],
    ['two nodes', share(site)],
  ])('flash and dark end with amber, and no green is lost, on %s', async (_, intersection) => {
    const street = start(intersection);
    await street.waitFor('N-srl', 'greenPermissive');
    for (const order of ['flash', 'dark'] as const) {
      street.order(order);
      await street.wait(120);
      if (order === 'flash') expect(street.lamps()).toEqual(orderedFlashOf(site));
      street.normal();
      await street.waitFor('W-srl', 'greenPermissive');
      const shown = order === 'flash' ? mainLamp : 'dark';
      const round = `greenPermissive amber red (flashingRed )?${shown} amber red (redAmber )?greenPermissive$`;
      expect(street.history('W-srl')).toMatch(new RegExp(round));
    }
    expect([...street.city.violations, ...street.errors]).toEqual([]);
  });

  test('a shared intersection that loses a node during flash shows amber, then flashes red', async () => {
    const street = start(share(site));
    await street.wait(30);
    street.order('flash');
    await street.waitFor('W-srl', mainLamp);
    street.city.kill('n2');
    await street.wait(90);
    expect(street.history('W-srl')).toMatch(new RegExp(`${mainLamp} amber red flashingRed$`));
    expect(new Set(Object.values(street.lamps()))).toEqual(new Set(['flashingRed']));
    expect(street.city.violations).toEqual([]);
  });
});

describe('a shared intersection', () => {
  test('shows the green that a red-amber has announced before it goes dark', async () => {
    const street = start(share(design({ country: 'GB' })));
    await street.waitFor('N-srl', 'redAmber');
    street.order('dark');
    await street.waitFor('N-srl', 'dark');
    expect(street.history('N-srl')).toMatch(/redAmber green amber red (flashingRed )?dark$/);
    expect(street.city.violations).toEqual([]);
  });

  test('enters flash without a yellow trap between two cabinets', async () => {
    const street = start(share(junction({}, { main: { minGreenS: 12 } }), /left/));
    await street.waitFor('left', 'greenPermissive');
    street.order('flash');
    await street.waitFor('left', 'flashingRed');
    const [turnS, oncomingS] = ['left', 'main'].map(
      (id) => street.changesOf(id).findLast(({ lamp }) => lamp === 'amber')?.atS ?? Number.NaN,
    );
    expect(Number(oncomingS) - Number(turnS)).toBeLessThan(0.3);
    expect(street.city.violations).toEqual([]);
  });

  test.each(['W-srl', 'N-srl'])(
    'clears groups that yield to each other around a preemption in the green of %s',
    async (lit) => {
      const site = design({ country: 'US', permissive: 'oncoming' });
      const street = start(share(site));
      await street.waitFor(lit, 'greenPermissive');
      street.propose({
        kind: 'preempt.call',
        id: 'p',
        intersection: site.id,
        group: 'W-srl',
        forS: 50,
      });
      await street.wait(150);
      const { amberS = 0, redClearanceS = 0 } = site.groups[0] ?? {};
      const marginS = amberS + redClearanceS - 0.05;
      const changes = street.changesOf('W-srl');
      const [from, until] = changes.slice(changes.findIndex(({ lamp }) => lamp === 'green'));
      expect([from?.lamp, until?.lamp]).toEqual(['green', 'amber']);
      const tooClose = street.log.filter(
        ({ atS, lamps }, k) =>
          isGreen(lamps['E-srl']) &&
          atS < Number(until?.atS) + marginS &&
          Number(street.log[k + 1]?.atS) > Number(from?.atS) - marginS,
      );
      expect([...tooClose, ...street.city.violations]).toEqual([]);
    },
  );
});
