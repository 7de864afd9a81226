/** Tests that a command which other nodes could not receive never enters the log. */
import { beforeAll, expect, test } from 'vitest';
import { encode } from '../../protocol/cluster/codec.ts';
import { COMMAND_BYTES_MAX } from '../../protocol/cluster/command-format.ts';
import type { Command } from '../../protocol/district/log/log-commands.ts';
import { FRAME_BYTES_MAX } from '../../transport/transport.ts';
import { COMMITTED, FaultyDistrict } from './faulty-district.ts';

const call = { kind: 'preempt.call', id: 'engine', intersection: 'x1', group: 'a', forS: 20 };
const nest = (levels: number): unknown => (levels === 0 ? 0 : [nest(levels - 1)]);
const circular: Record<string, unknown> = {};
circular['self'] = circular;

const town = new FaultyDistrict(3);
beforeAll(async () => {
  await town.start('n1', 'n2', 'n3');
  await town.advance(3_000);
  await town.start('gateway');
  await town.advance(2_000);
});

test.each([
  ['a number out of range', { ...call, afterS: -0.2 }, /^afterS must be >= 0/],
  ['NaN', { ...call, forS: Number.NaN }, /^forS /],
  ['a long id', { ...call, id: 'e'.repeat(65) }, /^id /],
  ['a missing field', { kind: 'plan.adopt' }, /plan/],
  ['an unknown kind', { kind: 'plan.drop' }, /^unknown command plan.drop/],
  ['a BigInt', { ...call, extra: 1n }, /JSON/],
  ['a cycle', { ...call, extra: circular }, /levels/],
  ['nesting that only fits a proposal', { ...call, extra: nest(28) }, /levels/],
  ['a __proto__ key', { ...call, extra: JSON.parse('{"__proto__":1}') }, /__proto__/],
  ['more bytes than a frame', { ...call, extra: 'é'.repeat(140_000) }, /bytes/],
])('a command with %s is refused at once, and the next is committed', async (_, fields, reason) => {
  const command = fields as Command;
  expect(town.replica('n2').leader).toBe('n1');
  for (const id of ['n1', 'n2', 'gateway']) {
    const problems = [expect.stringMatching(reason)];
    expect(await town.submit(id, command, 100)).toEqual({ outcome: 'refused', problems });
    expect(await town.node(id).propose(command)).toMatchObject({ problems, transient: false });
  }
  expect(await town.submit('n2', call as Command)).toMatchObject(COMMITTED);
});

test('the largest command fits in a frame with the longest header and a MAC', () => {
  const most = Number.MAX_SAFE_INTEGER;
  const name = '€'.repeat(64);
  const sender = { id: name, group: name, incarnation: most, counter: most, timestamp: most };
  const entries = [{ term: most, command: call as Command }];
  const position = { term: most, prevIndex: most, prevTerm: most, commit: most };
  const { length } = encode({ type: 'replica.prepare', ...position, entries }, sender);
  const macBytes = 140;
  expect(length + macBytes + COMMAND_BYTES_MAX).toBeLessThan(FRAME_BYTES_MAX);
});
