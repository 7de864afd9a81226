/** Tests which messages the Messages view shows before the user selects any types. */
import { expect, test } from 'vitest';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import { createDistrict } from '../../simulation/district/generated-district.ts';
import { History } from '../../visualizer/model/history.ts';
import { buildSequenceScene } from '../../visualizer/views/messages/scene.ts';
import { RAFT_SELECTION } from '../../visualizer/views/messages/type-selection.ts';

test.each([
  ['an idle cluster shows its heartbeats', ['detector.beat'], undefined, ['detector.beat']],
  ['an election replaces them', ['detector.beat', 'election.poll'], undefined, ['election.poll']],
  [
    'the snapshot for an observer does not',
    ['detector.beat', 'replica.chunk'],
    undefined,
    ['detector.beat', 'replica.chunk'],
  ],
  ['the user can hide them', ['detector.beat'], RAFT_SELECTION, []],
] as const)('%s', (_, sent, types, shown) => {
  const lines = sent.map(
    (type, k): JournalLine => ({
      t: 10,
      node: 'n1',
      kind: 'said',
      type,
      peer: type === 'replica.chunk' ? 'watch' : 'n2',
      id: `1.${k}`,
      bytes: 1,
    }),
  );
  const history = new History({ name: 'd', streets: createDistrict(2), lines });
  const frame = { history, t: 20, district: history.at(20) };
  const options = { types, selectedKey: undefined, node: undefined, widthPx: 800 };
  expect(buildSequenceScene(frame, options).exchanges.map(({ type }) => type)).toEqual(shown);
});
