/**
 * Tests that scheduled plans follow the time of day in the district's time zone, regardless of the
 * time zone of the leader's host.
 */
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { createNode } from '../../actors/district/node/node.ts';
import { createLocalTimeConverter } from '../../actors/district/time/local-time.ts';
import { volatileStore } from '../../actors/io/storage.ts';
import type { Plan } from '../../protocol/district/plan.ts';
import { VirtualClock } from '../../simulation/district/virtual-clock.ts';
import { MemoryNetwork } from '../../transport/simulated/memory.ts';
import { seeded } from '../transport/seeded-random.ts';
import { createDistrictConfig, settle } from './test-district.ts';

const MINUTE_MS = 60_000;
const SPRING = '2026-03-29';
const AUTUMN = '2026-10-25';

describe('the local time', () => {
  test.each(['Europe/Berlin', 'Asia/Kolkata', 'America/Los_Angeles'])(
    'follows a host in %s if the district specifies no time zone',
    (zone) => {
      vi.stubEnv('TZ', zone);
      onTestFinished(() => void vi.unstubAllEnvs());
      const instants = [SPRING, AUTUMN].flatMap((day) =>
        ['00:59', '01:00', '23:30'].map((time) => Date.parse(`${day}T${time}Z`)),
      );
      expect(instants.map(createLocalTimeConverter())).toEqual(
        instants.map(createLocalTimeConverter(zone)),
      );
    },
  );

  test.each([
    ['UTC', '2026-12-31T23:59:59.999Z', '23:59'],
    ['Europe/Berlin', '2026-07-01T22:00:00Z', '00:00'],
    // Local midnight can be many hours before or after midnight UTC.
    ['Pacific/Kiritimati', '2026-07-01T10:00:00Z', '00:00'],
    ['America/Los_Angeles', '2026-07-02T06:59:00Z', '23:59'],
    ['Asia/Kolkata', '2026-07-01T18:29:00Z', '23:59'],
    // Daylight saving time starts: clocks go forward from 02:00 to 03:00.
    ['Europe/Berlin', `${SPRING}T00:59:00Z`, '01:59'],
    ['Europe/Berlin', `${SPRING}T01:00:00Z`, '03:00'],
    // Daylight saving time ends: clocks go back from 03:00 to 02:00.
    ['Europe/Berlin', `${AUTUMN}T00:59:00Z`, '02:59'],
    ['Europe/Berlin', `${AUTUMN}T01:00:00Z`, '02:00'],
    // On Lord Howe Island, clocks go back by only half an hour, from 02:00 to 01:30.
    ['Australia/Lord_Howe', '2026-04-04T15:00:00Z', '01:30'],
  ])('in %s at %s is %s', (timeZone, instant, expected) => {
    const { minute } = createLocalTimeConverter(timeZone)(Date.parse(instant));
    const parts = [Math.floor(minute / 60), minute % 60];
    expect(parts.map((part) => `${part}`.padStart(2, '0')).join(':')).toBe(expected);
  });

  test('equals the host’s time if no time zone is given', () => {
    const now = new Date(`${SPRING}T12:34:56Z`);
    const { minute } = createLocalTimeConverter()(now.getTime());
    expect(minute).toBe(now.getHours() * 60 + now.getMinutes());
  });

  test('includes the date in the given time zone', () => {
    const instant = Date.parse('2026-12-31T11:00:00Z');
    expect(createLocalTimeConverter('Pacific/Kiritimati')(instant).date).toBe('2027-01-01');
    expect(createLocalTimeConverter('America/Los_Angeles')(instant).date).toBe('2026-12-31');
  });
});

const planOf = (id: string, splitS: number): Plan => ({
  id,
  cycleS: 2 * splitS,
  intersections: [
    {
      id: 'x1',
      offsetS: 0,
      splits: ['A', 'B'].map((stage) => ({ stage, splitS })),
    },
  ],
});

/**
 * Runs a node in the Berlin time zone from `instant`, and returns each adopted plan with the minute
 * of its adoption.
 */
const collectAdoptedPlans = async (
  instant: string,
  minutes: number,
  hours: { from: string; to: string },
) => {
  const clock = new VirtualClock();
  const network = new MemoryNetwork({ random: seeded(1), later: clock.setTimeout });
  const plans = [planOf('day', 20), { ...planOf('night', 30), hours }];
  const node = createNode({
    id: 'n1',
    clock,
    transport: network.transport('n1'),
    district: { ...createDistrictConfig(1), plans, timeZone: 'Europe/Berlin' },
    store: volatileStore({ id: 's', incarnation: 1 }),
    lamps: () => ({ show: () => {}, leave: () => {}, close: () => {} }),
    wall: () => Date.parse(instant) + clock.now(),
  });
  const adopted: string[] = [];
  node.watch((event) => {
    if (event.type !== 'replica.committed' || event.command.kind !== 'plan.adopt') return;
    const name = event.command.plan.id.replace(/\..*/, '');
    adopted.push(`${name} ${Math.floor(clock.now() / MINUTE_MS)}`);
  });
  node.start();
  await settle();
  // The store writes asynchronously, so let promises resolve after each step.
  while (clock.step(minutes * MINUTE_MS)) await undefined;
  node.kill();
  return adopted;
};

describe('a scheduled plan in the district’s time zone', () => {
  test('is adopted only once if a clock change repeats its hour', async () => {
    const adopted = await collectAdoptedPlans(`${AUTUMN}T00:03:00Z`, 65, {
      from: '02:00',
      to: '02:05',
    });
    expect(adopted).toEqual(['night 0', 'day 2']);
  });

  test('is not ended by a repeated hour in which it has started', async () => {
    const hours = { from: '02:58', to: '03:01' };
    const adopted = await collectAdoptedPlans(`${AUTUMN}T00:56:00Z`, 67, hours);
    expect(adopted).toEqual(['day 0', 'night 2', 'day 65']);
  });

  test('runs an hour later if a clock change skips its whole period', async () => {
    const hours = { from: '02:02', to: '02:05' };
    const adopted = await collectAdoptedPlans(`${SPRING}T00:58:00Z`, 9, hours);
    expect(adopted).toEqual(['day 0', 'night 4', 'day 7']);
  });

  test('is adopted late if a clock change skips its start time', async () => {
    const adopted = await collectAdoptedPlans(`${SPRING}T00:58:00Z`, 5, {
      from: '02:30',
      to: '04:00',
    });
    expect(adopted).toEqual(['day 0', 'night 2']);
  });
});
