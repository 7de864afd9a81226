/** Monitors the virtual controller in virtual time. */
import { describe, expect, test } from 'vitest';
import { parseEndpoint } from '../../../gateways/ntcip/controller/snmp-settings.ts';
import { findSteeringProblems } from '../../../gateways/ntcip/steering-check.ts';
import { VirtualController } from '../../../gateways/ntcip/virtual-controller/controller.ts';
import { defaultDatabase } from '../../../gateways/ntcip/virtual-controller/database.ts';
import { checkDistrict } from '../../../protocol/district/check-district.ts';
import { describeController, type Link } from '../../../tools/ntcip/virtual-cabinet.ts';
import { findUnmatched, setUpCabinet } from './cabinet-setup.ts';

/** Phases, terminations, pedestrian signals, overlaps, detectors and push buttons. */
const SIGNAL_CODES = [
  0, 1, 4, 5, 6, 7, 8, 9, 10, 11, 12, 21, 22, 23, 61, 63, 64, 65, 81, 82, 89, 90,
];

const compareLogs = async (link: Partial<Link>, seconds: number, toleranceMs = 200) => {
  const { cabinet, log } = await setUpCabinet({ link, pedestriansPerHour: 60 });
  await cabinet.run(seconds);
  const period = { fromMs: 15_000, untilMs: seconds * 1000 - 1_000, toleranceMs };
  const missed = findUnmatched(log, cabinet.events, period);
  return { cabinet, log, missed, invented: findUnmatched(cabinet.events, log, period) };
};

describe('the event log', () => {
  test('equals the controller’s own to 0.2 s, and nothing is written', async () => {
    const { cabinet, log, missed, invented } = await compareLogs({ delayMs: 10 }, 150);
    expect(log.length).toBeGreaterThan(200);
    expect({ missed, invented }).toEqual({ missed: [], invented: [] });
    expect(cabinet.writes).toEqual([]);
  });

  test.for<[string, Partial<Link>]>([
    ['with one object in each request', { maxVarbinds: 1, delayMs: 5 }],
    ['with answers that take 400 ms', { delayMs: 200 }],
  ])('equals the controller’s own %s', async ([, link]) => {
    const { missed, invented } = await compareLogs(link, 100);
    expect({ missed, invented }).toEqual({ missed: [], invented: [] });
  });

  test('has every signal change when one answer in five is lost', async () => {
    const { missed, invented } = await compareLogs({ lossRate: 0.1, delayMs: 10 }, 200, 400);
    const signals = [...missed, ...invented].filter(({ code }) => SIGNAL_CODES.includes(code));
    expect(signals.filter(({ code }) => code < 81)).toEqual([]);
  });

  test('lacks only the events of the objects that the controller lacks', async () => {
    const missing = /\.1206\.4\.2\.1\.(2\.9|7\.6|1\.4\.1\.1[01])\./;
    const { missed, invented } = await compareLogs({ missing }, 60);
    expect(invented).toEqual([]);
    expect(missed.filter(({ code }) => ![4, 5, 6, 45, 89, 90].includes(code))).toEqual([]);
  });

  test('has preemptions, flash and detector faults', async () => {
    const { cabinet, controller, log } = await setUpCabinet();
    const script = [
      () => controller.setPreemptInput(2, true),
      () => controller.setPreemptInput(2, false),
      () => controller.setDetectorFailure(3, true),
      () => controller.setFlash(true),
    ];
    for (const act of script) {
      await cabinet.run(30);
      act();
    }
    await cabinet.run(30);
    const selected = log.filter(({ code }) => [102, 104, 105, 107, 173].includes(code));
    expect(selected.length).toBeGreaterThan(4);
    const period = { fromMs: 1_000, untilMs: 150_000, toleranceMs: 200 };
    expect(findUnmatched(selected, cabinet.events, period)).toEqual([]);
    expect([...cabinet.alarms.keys()]).toEqual(['sensorFailed detector3']);
    expect(cabinet.lamps['phase2']).toBe('flashingRed');
  });
});

test('a silent controller raises an alarm, and shows no lamps until it answers again', async () => {
  const { cabinet } = await setUpCabinet({ link: { lossRate: 1 } });
  const observeAfter = async (lossRate: number, seconds: number) => {
    cabinet.link.lossRate = lossRate;
    await cabinet.run(seconds);
    return [cabinet.alarms.has('controllerLost x1'), Object.keys(cabinet.lamps).length];
  };
  expect(await observeAfter(1, 6)).toEqual([true, 0]);
  expect(await observeAfter(0, 3)).toEqual([false, 14]);
  expect(await observeAfter(1, 4)).toEqual([true, 0]);
  expect(await observeAfter(0, 1)).toEqual([false, 14]);
});

describe('the district file that is read from a controller', () => {
  const standard = defaultDatabase().phases;
  const select = (...numbers: number[]) => numbers.flatMap((n) => standard[n - 1] ?? []);

  test.for([
    ['leading left turns', standard, '1+5 2+6 3+7 4+8'],
    ['a lagging left turn', select(2, 1, 3, 4, 5, 6, 7, 8), '2+5 1+6 3+7 4+8'],
    ['a T-junction', select(1, 2, 6, 8), '1+6 2+6 8'],
    ['a single ring', select(2, 4), '2 4'],
  ] as const)('is valid and can be steered with %s', async ([, phases, stages]) => {
    const numbers = phases.map(({ number }) => number);
    const lists = { vehicleDetectors: numbers, pedestrianDetectors: [2], preempts: [[2]] };
    const database = defaultDatabase({ phases, overlaps: [], patterns: [], ...lists });
    const { file, intersection, configuration, problems } = await describeController(
      new VirtualController(database),
    );
    expect(checkDistrict(file)).toHaveProperty('district');
    expect(intersection.stages.map(({ id }) => id).join(' ')).toBe(stages);
    expect([...problems, ...findSteeringProblems(intersection, configuration)]).toEqual([]);
  });

  test('has the controller’s times, conflicts and overlaps', async () => {
    const { intersection } = await describeController(new VirtualController(defaultDatabase()));
    const groupOf = (id: string) => intersection.groups.find((group) => group.id === id);
    const times = { minGreenS: 7, maxGreenS: 25, passageS: 2.5, amberS: 3.5, redClearanceS: 2 };
    expect(groupOf('phase4')).toMatchObject({ number: 4, ...times });
    expect(groupOf('phase2')).toMatchObject({ recall: 'minimum' });
    expect(groupOf('ped4')).toMatchObject({ number: 4, minGreenS: 7, amberS: 12, onCall: true });
    const conflicting = intersection.conflicts.filter(([a]) => a === 'phase1').map(([, b]) => b);
    expect(conflicting.join(' ')).toBe(
      'phase2 phase3 phase4 phase7 phase8 ped2 ped4 ped8 overlapA',
    );
  });

  test('cannot be steered after its numbers have been removed or exchanged', async () => {
    const { intersection, configuration } = await describeController(
      new VirtualController(defaultDatabase()),
    );
    const renumber = (change: (number: number) => { number?: number }) => {
      const groups = intersection.groups.map(({ number, ...group }) => ({
        ...group,
        ...(number !== undefined && change(number)),
      }));
      return findSteeringProblems({ ...intersection, groups }, configuration).join('\n');
    };
    expect(renumber(() => ({}))).toContain('number of phase 1');
    expect(renumber((n) => ({ number: { 1: 3, 3: 1 }[n] ?? n }))).toContain('not concurrent');
    expect(renumber((n) => ({ number: n === 1 ? 9 : n }))).toContain('disabled phase');
  });
});

test('an address is a host with an optional port', () => {
  expect(parseEndpoint('cabinet-7.example')).toEqual({ host: 'cabinet-7.example', port: 161 });
  expect(parseEndpoint('[::1]:501')).toEqual({ host: '::1', port: 501 });
  for (const text of ['', 'a:0', 'a:70000', 'udp://a', 'district.json']) {
    expect(() => parseEndpoint(text)).toThrow('HOST:PORT');
  }
});
