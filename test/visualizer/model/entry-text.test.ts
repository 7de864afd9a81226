/** Tests how the Cluster view tells the admissions of one node apart. */
import { expect, test } from 'vitest';
import type { Command } from '../../../protocol/district/log/log-commands.ts';
import { formatEntry } from '../../../visualizer/model/entry-text.ts';

const admit = (node: string, fields = {}): Command => ({
  kind: 'district.admit',
  node,
  store: 's',
  links: [],
  ...fields,
});

test('a further admission says how it differs from the node’s last one', () => {
  const commands: Command[] = [
    ...[admit('n1'), admit('n2'), admit('n1'), admit('n1', { store: 't', features: ['roster'] })],
    { kind: 'district.dismiss', node: 'n1' },
    admit('n1'),
    admit('n1', { features: ['leaving'] }),
    admit('n1'),
  ];
  const log = commands.map((command, k) => ({ index: k + 1, term: 1, command, atMs: 0 }));
  expect(log.map((entry) => formatEntry(entry, log))).toEqual([
    'admits n1',
    'admits n2',
    'repeats the admission of n1 in entry 1, unchanged',
    'admits n1 again, with another store and other features',
    'removes n1',
    'admits n1',
    'n1 asks to be retired',
    'updates the registration of n1',
  ]);
});
