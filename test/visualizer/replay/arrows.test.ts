/** Tests the arrows of the cluster drawing and their labels. */
import { expect, test } from 'vitest';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import { createNodeView } from '../../../visualizer/model/district-view.ts';
import { History } from '../../../visualizer/model/history.ts';
import { labelOf, selectLabelled } from '../../../visualizer/views/cluster/arrow-labels.ts';
import { listMessagesInFlight } from '../../../visualizer/views/cluster/messages-in-flight.ts';

const box = (x: number, y: number) => ({ x, y, width: 112, height: 56 });
const arrow = (fromY: number, toY: number) => ({
  from: box(0, fromY),
  to: box(400, toY),
  label: 'AppendEntries',
});

test('a label is left out if it would touch another label or a node', () => {
  const [first, crossing, apart] = [arrow(0, 0), arrow(-40, 40), arrow(100, 100)];
  expect(selectLabelled([first, crossing, apart], [])).toEqual([first, apart]);
  expect(selectLabelled([first, apart], [box(200, 100)])).toEqual([first]);
});

test('an answer is drawn as its sender recorded it, and only if the sender votes', () => {
  const answer = (from: string, granted?: boolean): JournalLine[] => {
    const message = { t: 1000, type: 'election.lean', id: '1.1', bytes: 100 };
    const heard: JournalLine = { ...message, kind: 'heard', node: 'n1', peer: from };
    return granted === undefined
      ? [heard]
      : [{ ...message, kind: 'said', node: from, peer: 'n1', granted }, heard];
  };
  const lines = [
    ...answer('n2', true),
    ...answer('n3', false),
    ...answer('n4'),
    ...answer('n6', true),
  ];
  const history = new History({ name: 'empty', streets: { intersections: [], links: [] }, lines });
  const learner = { ...createNodeView('n6', 'x6'), voters: ['n1', 'n2', 'n3', 'n4', 'n5'] };
  const district = { ...history.at(1000), nodes: new Map([['n6', learner]]) };
  const flights = listMessagesInFlight({ t: 1000, history, district });
  expect(flights.map((flight) => `${flight.from} ${labelOf(flight)}`)).toEqual([
    'n2 granted',
    'n3 refused',
    'n4 answer',
  ]);
});
