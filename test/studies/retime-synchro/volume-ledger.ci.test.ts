/** Every vehicle that was read is in a lane group, or is named as left out. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { sumOf } from '../../../protocol/arithmetic.ts';
import { balanceVolumes } from '../../../studies/retime-synchro/analysis/volume-ledger.ts';
import { groupWarnings } from '../../../studies/retime-synchro/output/warnings.ts';
import { lock, retime, street } from './street-fixture.ts';

const study = (...rows: string[]) => retime(lock(street(2, ...rows)));
const listLeftOut = (result: ReturnType<typeof study>) =>
  groupWarnings(result).find(({ topic }) => topic.includes('left out'))?.items ?? [];
const RIGHT_TURN_LANE = 'Lanes,1,1,1,1,1,1,0,1,2,0,1,2,0';

test('a new turn lane beside a shared lane runs with the phase of that lane', () => {
  const inherited = study(RIGHT_TURN_LANE);
  const stated = study(RIGHT_TURN_LANE, 'PermPhase1,1,8,,8,4,,,2,,,6,,');
  expect(inherited.volumes.leftOut).toEqual([]);
  expect(inherited.signals[0]?.laneGroups).toEqual(stated.signals[0]?.laneGroups);
});

test.each([
  ['NBR 50 veh/h in a lane without a phase', [RIGHT_TURN_LANE, 'Shared,1,0,0,,0,2,,0,2,,0,2,']],
  [
    'NBR 50 veh/h in a free lane',
    [RIGHT_TURN_LANE, 'Shared,1,0,0,,0,2,,0,2,,0,2,', 'PermPhase1,1,8,,-1,4,,,2,,,6,,'],
  ],
  [
    'NBL 60, NBT 140, NBR 50 veh/h on an approach without a lane',
    ['Lanes,1,0,0,0,1,1,0,1,2,0,1,2,0'],
  ],
  ['EBT 900 veh/h because other counts', ['Volume,1,0,,0,0,0,0,0,900,0,0,0,0']],
  [
    'WBR 60 veh/h because the signal cannot',
    ['Phase1,1,', 'PermPhase1,1,', 'Walk,1,', 'DontWalk,1,'],
  ],
])('a warning names %s', (text, rows) => {
  expect(listLeftOut(study(...rows))).toEqual([expect.stringContaining(text)]);
});

test('a lane group that is missing from the results fails the check', () => {
  const { input, signals } = study().retiming;
  const analysed = new Map(
    signals.map(({ signal, performance }) => [
      signal,
      performance.after.slice(1).map(({ group }) => group),
    ]),
  );
  expect(() => balanceVolumes(input, analysed)).toThrow('the volumes of signal 1 balance');
});

const cells = <T>(cell: fc.Arbitrary<T>) => fc.array(cell, { minLength: 12, maxLength: 12 });
/** Each cell keeps its usual value, or takes one of the others. */
const vary = (usual: string, ...others: string[]) =>
  cells(fc.option(fc.constantFrom(...others), { freq: 2 })).map((changes) =>
    usual.split(',').map((cell, k) => changes[k] ?? cell),
  );

test('the volumes balance for any lanes, phases and counts', () => {
  const reasons = new Set<string>();
  const anyNode = fc.record({
    Lanes: vary('1,1,0,1,1,0,1,2,0,1,2,0', '0', '0', '1', '2'),
    Shared: vary('0,2,,0,2,,0,2,,0,2,', '0', '1', '2', '3'),
    Phase1: vary('3,8,,7,4,,5,2,,1,6,', '', '', '-1', '9'),
    PermPhase1: vary('8,,,4,,,2,,,6,,', ''),
    Volume: cells(fc.option(fc.nat(700), { freq: 60, nil: '' })),
    Growth: cells(fc.constantFrom(100, 10, 117)),
    PHF: cells(fc.constantFrom(1, 0.92, 0.25)),
  });
  fc.assert(
    fc.property(anyNode, (node) => {
      const rows = Object.entries(node).map(([record, values]) => `${record},1,${values}`);
      const result = study(...rows, 'Volume,2,0,0,0,0,0,0,0,1,0,0,0,0');
      const { volumes, signals } = result;
      const counted = node.Volume.map((one, k) => Math.round((+one * (node.Growth[k] ?? 0)) / 100));
      const grouped = signals.flatMap(({ laneGroups }) =>
        laneGroups.flatMap((one) => one.movements),
      );
      const listed = [...grouped, ...volumes.leftOut];
      const find = (name: string) =>
        sumOf(listed.map((one) => (one.node === '1' && one.movement === name ? one.volumeVph : 0)));
      expect(
        ['NB', 'SB', 'EB', 'WB'].flatMap((one) => [...'LTR'].map((turn) => find(one + turn))),
      ).toEqual(counted);
      expect(volumes.readVph).toBe(sumOf(counted) + 1);
      for (const { movement, volumeVph, reason } of volumes.leftOut) {
        expect(listLeftOut(result).join()).toContain(`${movement} ${volumeVph}`);
        reasons.add(reason);
      }
    }),
    { seed: 1, numRuns: 100 },
  );
  expect([...reasons].sort()).toEqual(['free', 'no-counts', 'no-lane', 'no-phase']);
});
