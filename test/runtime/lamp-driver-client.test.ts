/**
 * Tests a node's connection to its lamp driver: the error bound of the node's estimate of the
 * driver's clock, fencing by incarnation number, and rejected commands.
 */
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { memoryLatch } from '../../cabinet/latch.ts';
import { type CabinetOptions, openCabinet } from '../../cabinet/server.ts';
import { hostClock, hostTimestamp } from '../../platform/host-clock.ts';
import { digestOf } from '../../protocol/digest.ts';
import { lampsAt, Readiness } from '../../runtime/district/lamp-driver/lamp-driver-client.ts';
import { quickCrossing, temporaryFolder } from '../cabinet/quick-district.ts';
import { waitFor } from '../wait-for.ts';

interface SandboxOptions {
  /**
   * An incarnation number of the node that the lamp driver has already seen, and whether that
   * incarnation has since deregistered from the driver.
   */
  readonly former?: { readonly incarnation: number; readonly hasLeft?: boolean };
  /**
   * Simulates a slow node: until the client reports its first event, each clock read advances the
   * node's clock by this amount.
   */
  readonly slowMs?: number;
}

const openOptions: CabinetOptions = {
  intersections: [quickCrossing()],
  clock: hostClock,
  timestamp: hostTimestamp,
  latchOf: () => memoryLatch(),
  show: () => {},
  report: () => {},
};

const createSandbox = async ({ former, slowMs = 0 }: SandboxOptions = {}) => {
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
  const events: string[] = [];
  const bounds: number[] = [];
  let aheadMs = 0;
  const now = () => {
    if (events.length === 0) aheadMs += slowMs;
    return hostClock.now() + aheadMs;
  };
  const who = { node: 'n1', intersection: 'crossing', incarnation: 1, digest: '' };
  const port = lampsAt({ door: { path }, now })(
    { ...who, digest: digestOf(quickCrossing()) },
    {
      ready: ({ boundMs }) => {
        // The number of `ready` reports depends on the load of the host, so record only the first.
        if (!events.includes('ready')) events.push('ready');
        bounds.push(boundMs);
      },
      input: () => {},
      lost: (reason) => events.push(reason),
      shown: () => {},
      refused: (reason) => events.push(reason),
      accepted: (ticket) => events.push(`accepted ${ticket}`),
      outlived: (by) => events.push(`outlived by ${by}`),
    },
  );
  onTestFinished(async () => {
    port.close();
    for (const driver of cabinet.drivers.values()) driver.stop(() => {});
    await cabinet.close();
  });
  await waitFor(() => expect(events).not.toEqual([]));
  const red = () => [{ lamp: 'red' as const, untilMs: now() + 1_000 }];
  return {
    events,
    bounds,
    cabinet,
    port,
    show: (more: { boundMs?: number; ticket?: number } = {}) => {
      const timelines = { north: red(), south: red(), left: red(), east: red() };
      port.show({ timelines, notAfterMs: now() + 1_000, ...more });
    },
    /** Advances the node's clock by `ms` without a new measurement of the driver's clock. */
    age: (ms: number) => {
      aheadMs += ms;
    },
  };
};

test('a node receives the error bound of its driver’s clock, including a margin for load', async () => {
  const { events, bounds, show } = await createSandbox();
  expect(bounds[0]).toBeGreaterThanOrEqual(10);
  expect(bounds[0]).toBeLessThan(200);
  show();
  expect(events).toEqual(['ready']);
});

test('a lamp sequence is not sent if the driver’s clock error bound is too large, and the node is notified of that bound', async () => {
  const { events, bounds, show, age } = await createSandbox();
  age(2_000_000);
  show({ boundMs: 200, ticket: 1 });
  expect(bounds.at(-1)).toBeGreaterThan(200);
  expect(events).toEqual(['ready']);
});

test('a sequence that requires no clock bound is always sent', async () => {
  const { events, show } = await createSandbox();
  show({ boundMs: 0, ticket: 1 });
  show({ ticket: 2 });
  await waitFor(() => expect(events).toEqual(['ready', 'accepted 2']));
});

test('a node that connected on a busy host is notified when the clock bound improves', async () => {
  const { events, bounds } = await createSandbox({ slowMs: 600 });
  expect(bounds[0]).toBeGreaterThan(300);
  await waitFor(() => expect(bounds.at(-1)).toBeLessThan(200));
  expect(new Set(events)).toEqual(new Set(['ready']));
});

test.each([
  ['a newer incarnation', { incarnation: 7 }],
  ['the same incarnation', { incarnation: 1 }],
  ['a newer incarnation that has left', { incarnation: 7, hasLeft: true }],
])(
  'a node whose driver has seen %s is reported as superseded and never becomes ready',
  async (_, former) => {
    const { events, bounds } = await createSandbox({ former });
    const { incarnation } = former;
    await waitFor(() => expect(events).toHaveLength(2));
    expect(events).toEqual([
      `the lamp driver has accepted a newer incarnation of n1 (${incarnation})`,
      `outlived by ${incarnation}`,
    ]);
    expect(bounds).toEqual([]);
  },
);

test('a node whose driver has seen an older incarnation connects normally', async () => {
  const { events } = await createSandbox({ former: { incarnation: 0 } });
  expect(events).toEqual(['ready']);
});

test('a connected node is notified when a newer incarnation supersedes it', async () => {
  const { events, show, cabinet } = await createSandbox();
  const red = [{ lamp: 'red' as const, untilMs: hostClock.now() + 1_000 }];
  const timelines = { north: red, south: red, left: red, east: red };
  const command = { incarnation: 2, counter: 1, timelines, notAfterMs: 1e15 };
  expect(cabinet.drivers.get('crossing')?.accept(command)).toEqual({});
  show();
  await waitFor(() => expect(events).toContain('outlived by 2'));
});

test('a node that has left is not reported as superseded by its own leave command', async () => {
  const { events, show, port } = await createSandbox();
  show();
  port.leave();
  show();
  await waitFor(() => expect(events).toContain('the lamp driver is not connected'));
  expect(events.filter((event) => event.startsWith('outlived'))).toEqual([]);
});

test('a driver that starts later with a different description is distinguished from an absent driver', async () => {
  const path = join(temporaryFolder(), 's');
  const events: string[] = [];
  const codes: unknown[] = [];
  const silent = { ready: () => {}, input: () => {}, shown: () => {}, accepted: () => {} };
  const port = lampsAt({ door: { path } })(
    { node: 'n1', intersection: 'crossing', incarnation: 1, digest: 'another' },
    {
      ...silent,
      refused: () => {},
      outlived: () => {},
      lost: (reason, code) => {
        events.push(reason);
        codes.push(code);
      },
    },
  );
  await waitFor(() => expect(events).toHaveLength(1));
  const cabinet = await openCabinet({ path }, openOptions);
  onTestFinished(async () => {
    port.close();
    for (const driver of cabinet.drivers.values()) driver.stop(() => {});
    await cabinet.close();
  });
  await waitFor(() => expect(events).toHaveLength(2));
  expect(events[1]).toBe('the lamp driver has a different description of the intersection');
  expect(codes).toEqual([undefined, 'descriptionMismatch']);
});

test('a mismatch is reported again only if its reason changes', () => {
  const reasons: string[] = [];
  const ignored = {
    ready() {},
    input() {},
    shown() {},
    accepted() {},
    refused() {},
    outlived() {},
  };
  const readiness = new Readiness({ ...ignored, lost: (reason) => void reasons.push(reason) });
  for (const reason of ['copy the file', 'copy the file', 'restart the driver'])
    readiness.markMismatched(reason, 'descriptionMismatch');
  expect(reasons).toEqual(['copy the file', 'restart the driver']);
});

test('a latched driver rejects commands with a fixed prefix, and the client adds the code', async () => {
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
    for (const driver of cabinet.drivers.values()) driver.stop(() => {});
    await cabinet.close();
  });
  await waitFor(() => expect(ready).toHaveBeenCalled());
  port.flash?.({ lamps: 'red', untilMs: performance.now() + 10_000 });
  await waitFor(() => expect(refused).toHaveBeenCalled());
  expect(refused.mock.calls).toEqual([['latched to flashing: a bulb failed', 'latched']]);
});
