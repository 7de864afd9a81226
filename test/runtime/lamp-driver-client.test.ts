/**
 * A node's connection to its lamps: how precisely the driver's clock is known, and what the node
 * learns of it.
 */
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { hostClock, hostStamp } from '../../cabinet/host-clock.ts';
import { memoryLatch } from '../../cabinet/latch.ts';
import { type CabinetOptions, openCabinet } from '../../cabinet/server.ts';
import { digestOf } from '../../protocol/digest.ts';
import { lampsAt } from '../../runtime/lamp-driver-client.ts';
import { quickCrossing, temporaryFolder } from '../cabinet/quick-district.ts';

interface Bench {
  /** An incarnation that the driver has seen before, and whether it left. */
  readonly former?: { readonly incarnation: number; readonly hasLeft?: boolean };
  /** By how much the node's clock advances at each reading, until the node is told something. */
  readonly slowMs?: number;
}

const openOptions: CabinetOptions = {
  intersections: [quickCrossing()],
  clock: hostClock,
  stamp: hostStamp,
  latchOf: () => memoryLatch(),
  show: () => {},
  report: () => {},
};

const bench = async ({ former, slowMs = 0 }: Bench = {}) => {
  const path = join(temporaryFolder(), 's');
  const cabinet = await openCabinet({ path }, openOptions);
  if (former) {
    const { incarnation, hasLeft = false } = former;
    const red = [{ lamp: 'red' as const, untilMs: hostClock.now() + 1_000 }];
    const timelines = { north: red, south: red, left: red, east: red };
    const driver = cabinet.drivers.get('crossing');
    driver?.accept({ incarnation, counter: 5, timelines, notAfterMs: 1e15 });
    if (hasLeft) driver?.leave('n1', incarnation);
  }
  const told: string[] = [];
  const bounds: number[] = [];
  let aheadMs = 0;
  const now = () => {
    if (told.length === 0) aheadMs += slowMs;
    return hostClock.now() + aheadMs;
  };
  const who = { node: 'n1', intersection: 'crossing', incarnation: 1, digest: '' };
  const port = lampsAt({ door: { path }, now })(
    { ...who, digest: digestOf(quickCrossing()) },
    {
      ready: ({ boundMs }) => {
        // The number of reports depends on how busy this host is.
        if (!told.includes('ready')) told.push('ready');
        bounds.push(boundMs);
      },
      input: () => {},
      lost: (reason) => told.push(reason),
      shown: () => {},
      refused: (reason) => told.push(reason),
      accepted: (ticket) => told.push(`accepted ${ticket}`),
      outlived: (by) => told.push(`outlived by ${by}`),
    },
  );
  onTestFinished(async () => {
    port.close();
    for (const driver of cabinet.drivers.values()) driver.end(() => {});
    await cabinet.close();
  });
  await vi.waitFor(() => expect(told).not.toEqual([]), 4_000);
  const red = () => [{ lamp: 'red' as const, untilMs: now() + 1_000 }];
  return {
    told,
    bounds,
    cabinet,
    port,
    show: (more: { boundMs?: number; ticket?: number } = {}) => {
      const timelines = { north: red(), south: red(), left: red(), east: red() };
      port.show({ timelines, notAfterMs: now() + 1_000, ...more });
    },
    /** For this long the node learns nothing of the driver's clock. */
    age: (ms: number) => {
      aheadMs += ms;
    },
  };
};

test('a node is told how precisely its driver’s clock is known, with room for busy hours', async () => {
  const { told, bounds, show } = await bench();
  expect(bounds[0]).toBeGreaterThanOrEqual(10);
  expect(bounds[0]).toBeLessThan(200);
  show();
  expect(told).toEqual(['ready']);
});

test('a plan that needs a more precise clock is not sent, and the node is told', async () => {
  const { told, bounds, show, age } = await bench();
  age(2_000_000);
  show({ boundMs: 200, ticket: 1 });
  expect(bounds.at(-1)).toBeGreaterThan(200);
  expect(told).toEqual(['ready']);
});

test('a plan that needs no precision is always sent', async () => {
  const { told, show } = await bench();
  show({ boundMs: 0, ticket: 1 });
  show({ ticket: 2 });
  await vi.waitFor(() => expect(told).toEqual(['ready', 'accepted 2']), 4_000);
});

test('a node that connected on a busy host is told when its driver’s clock is known better', async () => {
  const { told, bounds } = await bench({ slowMs: 600 });
  expect(bounds[0]).toBeGreaterThan(300);
  await vi.waitFor(() => expect(bounds.at(-1)).toBeLessThan(200), 4_000);
  expect(new Set(told)).toEqual(new Set(['ready']));
});

test.each([
  ['a later life', { incarnation: 7 }],
  ['this very number', { incarnation: 1 }],
  ['a later life, which has left', { incarnation: 7, hasLeft: true }],
])(
  'a node whose driver has seen %s is told so, and its intersection counts as unserved',
  async (_, former) => {
    const { told, bounds } = await bench({ former });
    const { incarnation } = former;
    await vi.waitFor(() => expect(told).toHaveLength(2), 4_000);
    expect(told).toEqual([
      `the lamp driver heeds a later life of n1 (${incarnation})`,
      `outlived by ${incarnation}`,
    ]);
    expect(bounds).toEqual([]);
  },
);

test('a node whose driver has seen an earlier incarnation connects as usual', async () => {
  const { told } = await bench({ former: { incarnation: 0 } });
  expect(told).toEqual(['ready']);
});

test('a node that is superseded by a later incarnation while it commands is told so', async () => {
  const { told, show, cabinet } = await bench();
  const red = [{ lamp: 'red' as const, untilMs: hostClock.now() + 1_000 }];
  const timelines = { north: red, south: red, left: red, east: red };
  const command = { incarnation: 2, counter: 1, timelines, notAfterMs: 1e15 };
  expect(cabinet.drivers.get('crossing')?.accept(command)).toEqual({});
  show();
  await vi.waitFor(() => expect(told).toContain('outlived by 2'), 4_000);
});

test('a node that has left is not superseded by its own farewell', async () => {
  const { told, show, port } = await bench();
  show();
  port.leave();
  show();
  await vi.waitFor(() => expect(told).toContain('the lamp driver is not connected'), 4_000);
  expect(told.filter((word) => word.startsWith('outlived'))).toEqual([]);
});

test('a driver that comes later, with another description, is told from one that is not there', async () => {
  const path = join(temporaryFolder(), 's');
  const told: string[] = [];
  const codes: unknown[] = [];
  const silent = { ready: () => {}, input: () => {}, shown: () => {}, accepted: () => {} };
  const port = lampsAt({ door: { path } })(
    { node: 'n1', intersection: 'crossing', incarnation: 1, digest: 'another' },
    {
      ...silent,
      refused: () => {},
      outlived: () => {},
      lost: (reason, code) => {
        told.push(reason);
        codes.push(code);
      },
    },
  );
  await vi.waitFor(() => expect(told).toHaveLength(1), 4_000);
  const cabinet = await openCabinet({ path }, openOptions);
  onTestFinished(async () => {
    port.close();
    for (const driver of cabinet.drivers.values()) driver.end(() => {});
    await cabinet.close();
  });
  await vi.waitFor(() => expect(told).toHaveLength(2), 8_000);
  expect(told[1]).toBe('the lamp driver guards another description of the intersection');
  expect(codes).toEqual([undefined, 'descriptionMismatch']);
});

test('a latched driver refuses with the prefix that release 0.1 matches, and the port adds the code', async () => {
  const path = join(temporaryFolder(), 's');
  const cabinet = await openCabinet({ path }, openOptions);
  cabinet.drivers.get('crossing')?.fail('a bulb failed');
  const [ready, refused] = [vi.fn(), vi.fn()];
  const ignored = {
    input: () => {},
    shown: () => {},
    accepted: () => {},
    outlived: () => {},
    lost: () => {},
  };
  const port = lampsAt({ door: { path } })(
    { node: 'n1', intersection: 'crossing', incarnation: 1, digest: digestOf(quickCrossing()) },
    { ...ignored, ready, refused },
  );
  onTestFinished(async () => {
    port.close();
    for (const driver of cabinet.drivers.values()) driver.end(() => {});
    await cabinet.close();
  });
  await vi.waitFor(() => expect(ready).toHaveBeenCalled(), 4_000);
  port.flash?.({ lamps: 'red', untilMs: performance.now() + 10_000 });
  await vi.waitFor(() => expect(refused).toHaveBeenCalled(), 4_000);
  expect(refused.mock.calls).toEqual([['latched to flashing: a bulb failed', 'latched']]);
});
