/** Tests that the inspector shows real nodes that were started without any option. */

import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { readDistrict, shippedDistrict } from '../../../runtime/district/files/district-file.ts';
import { discoveryPort, Sandbox } from '../processes.ts';
import { Receiver } from './inspector-receiver.ts';

const SECONDS = 10;

let sandbox: Sandbox;
beforeEach(() => {
  sandbox = new Sandbox();
});
afterEach(() => sandbox.clear());

const start = (...args: string[]) => sandbox.launch(args, { env: { TMPDIR: sandbox.folder } });

const inspect = async (...options: string[]): Promise<string> => {
  const command = start('inspect', '--port', '0', ...options);
  return command.until('the address', () => /ws:\S+/.exec(command.stdout)?.[0]);
};

test('the bundled district sends at most 100 messages a second, and a late viewer at most 3 MB', async () => {
  const bundled = JSON.parse(readFileSync(shippedDistrict, 'utf8'));
  const discovery = { ...readDistrict(shippedDistrict).discovery, port: discoveryPort(10) };
  const up = start('up', sandbox.file('district.json', { ...bundled, discovery }), '--json');
  const [all, selected, kept] = await Promise.all([
    inspect(),
    inspect('--nodes', 'n2', '--machines', 'lease,phases'),
    inspect('--keep', '64'),
  ]);
  await up.fact('phases.changed');
  const early = new Receiver(all);
  await early.until('@xstate.event', ({ event }) => event.type === 'phases.changed');
  const before = early.messages.length;
  await sleep(SECONDS * 1000);
  expect((early.messages.length - before) / SECONDS).toBeLessThan(100);

  const connectedAt = Date.now();
  const [late, narrow, replayed] = [new Receiver(all), new Receiver(selected), new Receiver(kept)];
  const isPast = ({ createdAt }: { createdAt: string }) => Number(createdAt) < connectedAt - 5000;
  await replayed.until('@xstate.event', isPast);
  await late.until('@xstate.event', () => true);
  expect(late.messagesOf('@xstate.event').filter(isPast)).toEqual([]);
  expect(late.messagesOf('@xstate.actor')).toHaveLength(early.messagesOf('@xstate.actor').length);
  expect(Buffer.byteLength(JSON.stringify(late.messages))).toBeLessThan(3_000_000);

  await narrow.until('@xstate.snapshot', ({ sessionId }) => sessionId.endsWith('/lease'));
  expect(new Set(narrow.messages.map(({ sessionId }) => sessionId))).toEqual(
    new Set(['node', 'phases', 'lease'].map((machine) => `arterial/n2/${machine}`)),
  );

  for (const { messages } of [early, late, narrow, replayed]) {
    const registered = new Set<string | undefined>([undefined]);
    for (const one of messages) {
      if (one.type === '@xstate.actor') registered.add(one.sessionId);
      if (one.type === '@xstate.event') expect(registered).toContain(one.sourceId);
    }
  }
});
