/** Tests which nodes the Statecharts view of an inspector shows. */
import { expect, test } from 'vitest';
import { LocalMachines } from '../../visualizer/server/local-machines.ts';

test('one district is shown until its last node stops, and then the next', () => {
  const machines = new LocalMachines();
  const start = (district: string, node: string) => {
    const feed = machines.openFeed({ kind: 'greeting', district, node }, `${district}-${node}`);
    const line = { t: 1, node, kind: 'state', machine: 'election', value: 'leader' } as const;
    feed.onRecord({ kind: 'journal', line });
    return feed;
  };
  const [first, , second] = [start('a', 'n1'), start('b', 'n7'), start('a', 'n2')];
  first.onClose();
  expect(machines.stream.listNodes()).toEqual(['n1', 'n2']);
  second.onClose();
  expect(machines.stream.listNodes()).toEqual(['n7']);
});
