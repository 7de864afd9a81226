/**
 * Tests the independent lamp checker (`recorder.py`) with synthetic lamp records. It must detect
 * the violation in each faulty record and report nothing for a correct record.
 */
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { Lamp } from '../../protocol/cabinet/lamp.ts';
import { removeFolder } from '../remove-folder.ts';
import { ownIntersections, sharedIntersection } from './districts.ts';
import {
  type DriverRecord,
  type RecordFile,
  runRecorder,
  type ServiceInterval,
} from './lamp-record.ts';
import { isSkipped, missingForRecorder } from './prerequisites.ts';

type Change = readonly [atMs: number, lamps: Readonly<Record<string, Lamp>>];

let folder: string;
let drivers: DriverRecord[];
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'greenwave-recorder-'));
  drivers = [];
});
afterEach(() => removeFolder(folder));

/**
 * Writes the journal file of a lamp driver. A signal group that is not listed in a lamp change is
 * red.
 */
const writeDriverJournal = (
  node: string,
  intersection: string,
  changes: readonly Change[],
  more: { clockMs?: number; endedMs?: number } = {},
) => {
  const file = join(folder, `${node}-${drivers.length}.jsonl`);
  const { clockMs = 0 } = more;
  const all = ['NS', 'EW', 'N', 'S', 'E', 'W', 'F'].map((group) => [group, 'red'] as const);
  const lines = changes.map(([atMs, lamps]) => ({
    t: 0,
    node,
    kind: 'lamps',
    intersection,
    nowMs: atMs + clockMs,
    lamps: { ...Object.fromEntries(all), ...lamps },
  }));
  writeFileSync(file, `${lines.map((line) => JSON.stringify(line)).join('\n')}\n{"kind":"la`);
  drivers.push({ node, file, ...more, clockMs });
};

const checkRecord = (
  kind: typeof ownIntersections,
  { serving = [], nowMs = 60_000, sinceMs = 0, ...more }: Partial<RecordFile> = {},
) => {
  const district = join(folder, 'district.json');
  writeFileSync(district, JSON.stringify(kind.district));
  const file = join(folder, 'record.json');
  writeFileSync(file, JSON.stringify({ district, drivers, serving, sinceMs, nowMs, ...more }));
  return runRecorder(file);
};

const texts = (found: readonly { text: string }[]) => found.map(({ text }) => text);

/** Returns the lamp changes for one green, followed by one second of amber and then all-red. */
const green = (group: string, fromMs: number, untilMs: number): Change[] => [
  [fromMs, { [group]: 'green' }],
  [untilMs, { [group]: 'amber' }],
  [untilMs + 1000, {}],
];

describe.skipIf(isSkipped('the recorder', missingForRecorder))('the recorder', () => {
  test('reports nothing if greens are separated by amber and red clearance', async () => {
    writeDriverJournal('n1', 'x1', [
      [0, {}],
      ...green('NS', 1000, 4000),
      ...green('EW', 5500, 8500),
    ]);
    const { conflicts, cuts, gaps, lines, greens } = await checkRecord(ownIntersections, {
      serving: [{ node: 'n1', fromMs: 0, untilMs: 12_000 }],
      nowMs: 12_000,
    });
    expect({ conflicts, cuts, gaps }).toEqual({ conflicts: [], cuts: [], gaps: [] });
    expect(lines).toBe(7);
    expect(greens).toMatchObject({ 'x1/NS': 1, 'x1/EW': 1 });
  });

  test.each<{ lamp: Lamp }>([
    { lamp: 'green' },
    { lamp: 'greenPermissive' },
    { lamp: 'amber' },
    { lamp: 'redAmber' },
    { lamp: 'flashingAmber' },
  ])(
    'detects $lamp in one cabinet while a conflicting signal group is green in another',
    async ({ lamp }) => {
      writeDriverJournal('n1', 'five-roads', [[0, {}], ...green('N', 1000, 5000)]);
      writeDriverJournal('n3', 'five-roads', [
        [0, {}],
        [4000, { E: lamp }],
        [4500, {}],
      ]);
      const { conflicts } = await checkRecord(sharedIntersection);
      expect(texts(conflicts)).toEqual([`five-roads: N green and E ${lamp} together for 500 ms`]);
    },
  );

  test('detects a green during a conflicting red clearance, across hosts with different clocks', async () => {
    writeDriverJournal('n1', 'five-roads', [[0, {}], ...green('N', 1000, 4000)], {
      clockMs: 86_400_000,
    });
    writeDriverJournal('n3', 'five-roads', [[0, {}], ...green('E', 5200, 9000)]);
    const { conflicts } = await checkRecord(sharedIntersection);
    expect(texts(conflicts)).toEqual([
      'five-roads: E green 200 ms after N ended, during its red clearance',
    ]);
  });

  test('ignores a lamp driver’s states for signal groups that its node does not control', async () => {
    writeDriverJournal('n1', 'five-roads', [
      [0, {}],
      [1000, { N: 'green', E: 'green' }],
    ]);
    writeDriverJournal('n3', 'five-roads', [[0, {}]]);
    expect((await checkRecord(sharedIntersection)).conflicts).toEqual([]);
  });

  test('allows compatible signal groups to be green at the same time', async () => {
    writeDriverJournal('n1', 'five-roads', [[0, {}], ...green('N', 1000, 5000)]);
    writeDriverJournal('n2', 'five-roads', [[0, {}], ...green('S', 2000, 6000)]);
    expect((await checkRecord(sharedIntersection)).conflicts).toEqual([]);
  });

  const yielding = {
    ...ownIntersections,
    district: {
      ...ownIntersections.district,
      intersections: ownIntersections.district.intersections
        .slice(0, 1)
        .map((x1) => ({ ...x1, yields: [['EW', 'NS']] })),
    },
  } as typeof ownIntersections;

  test('detects a conflicting green that starts just after a protected green turned permissive', async () => {
    writeDriverJournal('n1', 'x1', [
      [0, {}],
      [1000, { EW: 'green' }],
      [4000, { EW: 'greenPermissive' }],
      [4700, { EW: 'greenPermissive', NS: 'green' }],
    ]);
    const { conflicts } = await checkRecord(yielding);
    expect(texts(conflicts)).toEqual(['x1: EW greenPermissive and NS green together for 750 ms']);
  });

  test('allows a yielding signal group to overlap a conflicting green only if it is permissive', async () => {
    writeDriverJournal('n1', 'x1', [
      [0, {}],
      [1000, { NS: 'green', EW: 'greenPermissive' }],
      [4000, { NS: 'green', EW: 'amber' }],
      [5000, { NS: 'green' }],
      [6000, { NS: 'green', EW: 'green' }],
      [9000, { NS: 'green', EW: 'amber' }],
    ]);
    const { conflicts } = await checkRecord(yielding);
    expect(texts(conflicts)).toEqual([
      'x1: NS green and EW green together for 3000 ms',
      'x1: NS green and EW amber together for 51000 ms',
    ]);
  });

  test.each<{ what: string; changes: Change[]; found: string }>([
    {
      what: 'a green shorter than its minimum',
      changes: green('NS', 1000, 2500),
      found: 'x1: NS was green for 1500 ms',
    },
    {
      what: 'a green without amber',
      changes: [
        [1000, { NS: 'green' }],
        [4000, {}],
      ],
      found: 'x1: NS changed from green to red',
    },
    {
      what: 'an amber that is too short',
      changes: [
        [1000, { NS: 'green' }],
        [4000, { NS: 'amber' }],
        [4500, {}],
      ],
      found: 'x1: NS was amber for 500 ms',
    },
    {
      what: 'a change from amber to green',
      changes: [
        [1000, { NS: 'green' }],
        [4000, { NS: 'amber' }],
        [5500, { NS: 'green' }],
      ],
      found: 'x1: NS changed from amber to green',
    },
    {
      what: 'a red clearance that is too short',
      changes: [...green('NS', 1000, 4000), [5200, { NS: 'flashingRed' }]],
      found: 'x1: NS was red for 200 ms after amber',
    },
  ])('detects $what', async ({ changes, found }) => {
    writeDriverJournal('n1', 'x1', [[0, {}], ...changes]);
    expect(texts((await checkRecord(ownIntersections)).cuts)).toEqual([found]);
  });

  test.each<{ what: string; changes: Change[]; found: string[] }>([
    { what: 'the recorder accepts amber and red', changes: green('NS', 1000, 4000), found: [] },
    {
      what: 'the recorder detects a stuck green',
      changes: [[1000, { NS: 'green' }]],
      found: ['x1: NS showed nothing instead of amber and red after its node was killed'],
    },
    {
      what: 'the recorder detects a missing amber',
      changes: [
        [1000, { NS: 'green' }],
        [4000, {}],
        [6000, { NS: 'flashingRed' }],
      ],
      found: [
        'x1: NS changed from green to red',
        'x1: NS showed red, flashingRed instead of amber and red after its node was killed',
      ],
    },
    {
      what: 'the recorder detects a missing red',
      changes: [...green('NS', 1000, 4000).slice(0, 2), [5000, { NS: 'flashingRed' }]],
      found: [
        'x1: NS changed from amber to flashingRed',
        'x1: NS showed amber, flashingRed instead of amber and red after its node was killed',
      ],
    },
  ])('$what after a node is killed during green', async ({ changes, found }) => {
    writeDriverJournal('n1', 'x1', [[0, {}], ...changes]);
    const result = await checkRecord(ownIntersections, { deaths: [{ node: 'n1', atMs: 2000 }] });
    expect(texts(result.cuts)).toEqual(found);
    expect(result.deaths).toEqual({ all: 2, green: 1, amber: 0 });
  });

  test('detects a green that exceeds its maximum at an intersection that is not shared', async () => {
    writeDriverJournal('n1', 'x1', [
      [0, {}],
      ...green('NS', 1000, 6000),
      ...green('EW', 8000, 14_000),
    ]);
    const { overruns } = await checkRecord(ownIntersections);
    expect(texts(overruns)).toEqual(['x1: EW was green for 6000 ms, more than its maximum']);
  });

  test('treats the lamps of a killed lamp driver as off, not as a shortened green', async () => {
    writeDriverJournal(
      'n1',
      'x1',
      [
        [0, {}],
        [1000, { NS: 'green' }],
      ],
      { endedMs: 2000 },
    );
    writeDriverJournal('n1', 'x1', [[5000, {}], ...green('EW', 6000, 9000)]);
    const { conflicts, cuts } = await checkRecord(ownIntersections);
    expect({ conflicts, cuts }).toEqual({ conflicts: [], cuts: [] });
  });

  const serving: ServiceInterval[] = [{ node: 'n1', fromMs: 2000, untilMs: 30_000 }];

  test.each<{ what: string; changes: Change[]; found: string[] }>([
    {
      what: 'flashing lamps while their node should be in service',
      changes: [
        [1000, {}],
        [9000, { NS: 'flashingRed' }],
        [9500, {}],
        [9600, { NS: 'green' }],
      ],
      found: ['x1: NS was flashingRed for 500 ms'],
    },
    {
      what: 'a skipped green',
      changes: [...green('NS', 1000, 4000), ...green('NS', 19_000, 29_500)],
      found: ['x1: NS was red for 14000 ms, more than the limit of 10500 ms'],
    },
  ])('detects $what', async ({ changes, found }) => {
    writeDriverJournal('n1', 'x1', [[0, {}], ...changes]);
    const { gaps } = await checkRecord(ownIntersections, { serving });
    expect(texts(gaps).filter((text) => text.includes('NS'))).toEqual(found);
  });

  test('does not require greens from a node that is out of service', async () => {
    writeDriverJournal('n1', 'x1', [
      [0, {}],
      [9000, { NS: 'flashingRed', EW: 'flashingRed' }],
    ]);
    expect((await checkRecord(ownIntersections)).gaps).toEqual([]);
  });

  test('omits findings from before `sinceMs`', async () => {
    writeDriverJournal('n1', 'x1', [[0, {}], ...green('NS', 1000, 2500)]);
    expect((await checkRecord(ownIntersections, { sinceMs: 3000 })).cuts).toEqual([]);
  });

  test('reports every signal group that has no recorded lamp states', async () => {
    const { gaps } = await checkRecord(ownIntersections, { serving });
    expect(texts(gaps)).toEqual([
      'x1: NS has no recorded lamp states',
      'x1: EW has no recorded lamp states',
    ]);
  });

  describe('at a shared intersection', () => {
    /**
     * Offset of the recorded lamp times from the leader's clock. A green that is granted for 500 ms
     * on the leader's clock is recorded at 1000 ms.
     */
    const AHEAD_MS = 500;
    const TAIL_MS = 1750;
    const createGrant = (group: string, fromMs: number, greenUntilMs: number) => {
      const span = { fromMs: fromMs - AHEAD_MS, untilMs: greenUntilMs - AHEAD_MS + TAIL_MS };
      return {
        kind: 'right.grant',
        intersection: 'five-roads',
        term: 1,
        nowMs: 0,
        grants: [{ group, ...span }],
      };
    };
    const agreed = (commands: readonly object[]) => {
      const file = join(folder, 'agreed.jsonl');
      const lines = commands.map((command) =>
        JSON.stringify({ group: 'g', heardMs: AHEAD_MS + 20, command, ...delayReceipt(command) }),
      );
      writeFileSync(file, `${lines.join('\n')}\n`);
      return [file];
    };
    const LATE_MS = 1300;
    /**
     * Delays the recorded time of receipt of every log command, except for the commands of term 1.
     */
    const delayReceipt = (command: { term?: number }) =>
      command.term === 1 ? {} : { heardMs: AHEAD_MS + LATE_MS };
    const all = ['n1', 'n3', 'n5'].map((node) => ({ node, fromMs: 0, untilMs: 30_000 }));
    const three = [
      createGrant('N', 1000, 4000),
      createGrant('E', 6500, 9000),
      createGrant('F', 12_000, 15_000),
    ];
    const showGreens = (eUntilMs: number, fUntilMs = 15_000) => {
      writeDriverJournal('n1', 'five-roads', [[0, {}], ...green('N', 1000, 4000)]);
      writeDriverJournal('n3', 'five-roads', [[0, {}], ...green('E', 6500, eUntilMs)]);
      writeDriverJournal('n5', 'five-roads', [[0, {}], ...green('F', 12_000, fUntilMs)]);
    };
    const found = async (commands: readonly object[], serving: ServiceInterval[] = all) => {
      const options = { serving, nowMs: 30_000, agreed: agreed(commands) };
      const { gaps, overruns, agreed: held } = await checkRecord(sharedIntersection, options);
      const lost = texts(gaps).filter((text) => text.includes('granted'));
      return { held, gaps: lost, overruns: texts(overruns) };
    };

    test('reports nothing if every granted green was shown, even one granted in several parts', async () => {
      showGreens(9000, 18_000);
      const more = [createGrant('F', 15_000, 18_000), createGrant('E', 6500, 8000)];
      expect(await found([...three, ...more])).toEqual({ held: 3, gaps: [], overruns: [] });
    });

    test('the recorder detects a green that is shorter than granted, even if the green lasts for its minimum time', async () => {
      showGreens(8550);
      const cut = ['five-roads: E was green for 2050 of the granted 2500 ms'];
      expect(await found(three)).toEqual({ held: 3, gaps: cut, overruns: [] });
    });

    test('detects a granted green that was never shown', async () => {
      showGreens(9000);
      const lost = ['five-roads: N was green for 0 of the granted 3000 ms'];
      expect(await found([...three, createGrant('N', 20_000, 23_000)])).toEqual({
        held: 4,
        gaps: lost,
        overruns: [],
      });
    });

    test('does not require a green during the released part of a right of way', async () => {
      showGreens(9000);
      const second = createGrant('E', 6500, 11_000);
      const released = { fromMs: 6000, untilMs: 9000 - AHEAD_MS + TAIL_MS };
      const release = { kind: 'right.release', intersection: 'five-roads', term: 1, group: 'E' };
      const given = [...three, second, { ...release, ...released }];
      expect(await found(given)).toEqual({ held: 3, gaps: [], overruns: [] });
    });

    test('does not require granted greens from a node that is out of service', async () => {
      showGreens(8550);
      const others = all.filter(({ node }) => node !== 'n3');
      expect(await found(three, others)).toEqual({ held: 2, gaps: [], overruns: [] });
    });

    const [first, , third] = three as [object, object, object];

    test.each([
      [
        'the recorder detects a signal group that is lit after its right-of-way lease has ended',
        createGrant('E', 6500, 8200),
        'for 280 ms past its right',
      ],
      [
        'the recorder detects a signal group that is lit before its right of way has started',
        createGrant('E', 8000, 12_000),
        'without a right',
      ],
      [
        'the recorder detects a signal group that is lit during the right of way of another signal group',
        createGrant('S', 6500, 9000),
        'without a right',
      ],
    ])('%s', async (_, second, overrun) => {
      showGreens(9000);
      const { overruns } = await found([first, second, third], []);
      expect(overruns[0]).toBe(`five-roads: E was lit ${overrun} of way`);
    });

    test('detects a signal group that is lit after its right of way was released', async () => {
      showGreens(9000);
      const end = 8000 - AHEAD_MS + TAIL_MS;
      const given = { term: 1, group: 'E', fromMs: 6000, untilMs: end };
      const release = { kind: 'right.release', intersection: 'five-roads', ...given };
      const { overruns } = await found([...three, release]);
      expect(overruns).toContain('five-roads: E was lit for 480 ms past its right of way');
    });

    test.each([
      ['lamps within a right of way', 6500, 9000, 'was lit without a right of way', undefined],
      [
        'lamps that outlast a right of way',
        6300,
        8200,
        undefined,
        'was lit for 230 ms past its right of way',
      ],
    ])(
      'bounds the clock of a term with delayed commands by that of a related term: %s',
      async (_, fromMs, untilMs, alone, together) => {
        showGreens(9000);
        const second = { ...createGrant('E', fromMs, untilMs), term: 2 };
        const opening = { kind: 'timescale.open', term: 2, startMs: 0 };
        const expectedOverruns = (text?: string) => (text ? [`five-roads: E ${text}`] : []);
        const given = [first, second, third];
        expect((await found([...given, opening], [])).overruns).toEqual(expectedOverruns(alone));
        const related = { ...opening, to: { term: 1, boundMs: 50 } };
        expect((await found([...given, related], [])).overruns).toEqual(expectedOverruns(together));
      },
    );
  });
});
