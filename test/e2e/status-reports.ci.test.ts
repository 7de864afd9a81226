/** `greenwave status` does not mistake a lost alarm report for the absence of alarms. */

import { expect, onTestFinished, test } from 'vitest';
import { encode } from '../../protocol/cluster/codec.ts';
import { discoveryDefault } from '../../protocol/cluster/timing.ts';
import { decode } from '../../protocol/district/events/codec.ts';
import type { InboundMessageOf } from '../../protocol/district/events/event.ts';
import type { Message } from '../../protocol/district/events/messages.ts';
import { NODE_FEATURES } from '../../protocol/district/log/features.ts';
import { udpTcp } from '../../transport/sockets/udp-tcp.ts';
import { crossroads } from './crossroads.ts';
import { discoveryPort, Sandbox } from './processes.ts';

const ALARM = { alarm: 'revokedKey', about: 'n3', sinceMs: 0, reason: 'in use' } as const;

/** Runs the command beside a node that announces itself, and whose first reports are lost. */
const runStatus = async (lostReports: number): Promise<string> => {
  const sandbox = new Sandbox();
  onTestFinished(() => sandbox.clear());
  const discovery = { ...discoveryDefault, port: discoveryPort(0) };
  sandbox.file('town.json', crossroads(1, discovery.port));
  let [counter, requests] = [0, 0];
  const send = (message: Message) => {
    const header = { id: 'n1', group: '', incarnation: 1, timestamp: Date.now() / 1000 };
    port.sendAll(encode(message, { ...header, counter: ++counter }));
  };
  const port = await udpTcp({ discovery, interface: '127.0.0.1' }).open({
    heard: (bytes) => {
      const decoded = decode(bytes);
      if ('refused' in decoded || decoded.message.type !== 'membership.announce') return;
      const { from, type, district, versions, contract } =
        decoded.message as InboundMessageOf<'membership.announce'>;
      if (from === 'n1') return;
      const own = {
        ...port.address,
        store: 's1',
        asks: false,
        term: 0,
        features: [...NODE_FEATURES],
      };
      send({ ...own, type, district, versions, contract, phase: 'joining' });
      if (++requests > lostReports) send({ type: 'node.alarms', district, alarms: [ALARM] });
    },
    lost: () => {},
    troubled: () => {},
  });
  onTestFinished(() => port.close());
  const status = sandbox.launch(['status', 'town.json', '--for', '3', '--json']);
  await status.ended();
  return status.stdout;
};

test('status asks again until a node has reported its alarms', async () => {
  const output = await runStatus(2);
  expect(output).toContain('revokedKey');
  expect(output).not.toContain('No report');
});

test('status names a node that never reports', async () => {
  expect(await runStatus(Number.POSITIVE_INFINITY)).toContain('No report arrived from n1');
});
