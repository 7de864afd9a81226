/**
 * Replays stored logs, and compares the state after every entry with the one that a released
 * reducer computed. A difference would split the replicas during an upgrade, or change what a store
 * means. Never record the digests again: correct the reducer.
 */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { apply, initialState } from '../../machines/district/replicated-state/apply-command.ts';
import { digestOf } from '../../protocol/digest.ts';
import { decodeCommand } from '../../protocol/district/log/decoded-command.ts';
import { releasedFile } from './releases.ts';
import { readStore, STORE_FIXTURES, unpackStores } from './stores.ts';

/** The number of decoded kinds of command in 0.10.0, which include those of all earlier releases. */
const RELEASED_KIND_COUNT = 29;

/** Returns each entry that the snapshot of a node does not cover, with the states around it. */
const replayStores = async (fixture: string) => {
  const steps = [];
  for (const [node, directory] of unpackStores(fixture)) {
    const { log, group } = (await readStore(directory)).recovered;
    let state = log.base?.state ?? initialState(group?.voters ?? []);
    for (const [position, { command }] of log.entries.entries()) {
      const index = log.first + position;
      if (index <= (log.base?.index ?? 0)) continue;
      const before = state;
      state = apply(state, command);
      steps.push({ node, index, kind: decodeCommand(command).kind, before, after: state });
    }
  }
  return steps;
};

test.each(STORE_FIXTURES)('every entry of %s leads to the recorded state', async (fixture) => {
  const digests: Record<number, string> = JSON.parse(
    readFileSync(releasedFile(fixture, 'state-digests.json'), 'utf8'),
  );
  // The first digest is that of the state before the first entry.
  const unchecked = new Set(Object.keys(digests).slice(1).map(Number));
  const last = Math.max(...unchecked);
  for (const { node, index, kind, after } of await replayStores(fixture)) {
    // Digests are slow, and the nodes share their entries.
    if (!unchecked.delete(index) && index < last) continue;
    expect(digestOf(after), `entry ${index} of ${node}, ${kind}`).toBe(digests[index]);
  }
  expect([...unchecked]).toEqual([]);
});

test('the stored logs hold every kind of command that a release has written', async () => {
  const kinds = new Set<string>();
  for (const name of ['fresh', 'suspended', 'merged']) {
    for (const { kind, before, after } of await replayStores(`3d23667/${name}`)) {
      // An invalid command returns the same state, and so do the kinds that store nothing.
      if (after !== before || kind.startsWith('priority.')) kinds.add(kind);
    }
  }
  expect(kinds.size).toBe(RELEASED_KIND_COUNT);
});
