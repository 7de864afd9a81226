/** Runs the table of `watcher-cases.ts`. */
import { describe, expect, test } from 'vitest';
import { alarmTable } from '../../../../protocol/district/alarm-table.ts';
import { createWatchedNode, type Input } from './watched-node.ts';
import { watcherCases } from './watcher-cases.ts';

const run = (inputs: readonly Input[]) => {
  const { see, changes } = createWatchedNode();
  see(...inputs);
  return changes;
};

describe.each(Object.entries(watcherCases))('the watcher %s', (name, cases) => {
  test.each(cases)('%s', (_, inputs, expected) => {
    const lines = run(inputs).map(({ atMs, standing, alarm, about = '' }) =>
      `${atMs / 1000} ${standing === 'raised' ? '+' : '-'}${alarm} ${about}`.trimEnd(),
    );
    expect(lines.join(', ')).toBe(expected);
  });

  test('has a case for each kind that it owns', () => {
    const raised = cases.flatMap(([, inputs]) => run(inputs)).map(({ alarm }) => alarm);
    const owned = Object.entries(alarmTable).filter(([, { owner }]) => owner === name);
    expect(owned.map(([kind]) => kind).filter((kind) => !raised.includes(kind))).toEqual([]);
  });
});

test.each([{}, { code: 'latched' }] as const)(
  'the prefix of a latch is removed from the reason, given %o',
  (code) => {
    const reason = 'latched to flashing: a bulb failed';
    expect(run([{ type: 'lamps.refused', reason, ...code }])).toMatchObject([
      { alarm: 'lampsLatched', reason: 'a bulb failed' },
    ]);
  },
);

test.each(['links', 'leaderContact', 'outsiders'] as const)(
  'the watcher %s blames no link if the key of its own node is revoked',
  (name) => {
    const [, inputs = []] = watcherCases[name][0] ?? [];
    const runWithRevokedKey = (holder?: string) => {
      const { alarms, see, changes } = createWatchedNode();
      alarms.raise('revokedKey', 'r', holder);
      see(...inputs);
      return changes.filter(({ alarm }) => alarm !== 'revokedKey');
    };
    expect(runWithRevokedKey()).toEqual([]);
    expect(runWithRevokedKey('ann')).not.toEqual([]);
  },
);

test('a stopped runner leaves no timer', () => {
  const { see, changes, runner } = createWatchedNode();
  see({ type: 'genesis.formed' }, { type: 'wire.revokedKeyUsed', name: 'ann', host: 'h' });
  runner.stop();
  see(600_000);
  expect(changes).toMatchObject([{ alarm: 'revokedKey', standing: 'raised' }]);
});
