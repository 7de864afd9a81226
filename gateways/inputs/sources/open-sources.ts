/** Opens the sources of a wiring table. A protocol's library is loaded only if a channel uses it. */

import type { Address } from '../wiring/wiring.ts';
import type { Channel } from './channel.ts';
import { openFileSource } from './file-source.ts';
import type { Source } from './source.ts';

const selectChannels = <Kind extends Address['kind']>(channels: readonly Channel[], kind: Kind) =>
  channels.filter(
    (channel): channel is Channel<Extract<Address, { kind: Kind }>> =>
      channel.wiring.address.kind === kind,
  );

const groupBySource = <A extends Extract<Address, { source: object }>>(
  channels: readonly Channel<A>[],
): [A['source'], Channel<A>[]][] =>
  [...new Set(channels.map(({ wiring }) => wiring.address.source))].map((source) => [
    source,
    channels.filter(({ wiring }) => wiring.address.source === source),
  ]);

export const openSources = async (
  channels: readonly Channel[],
  nowMs: number,
): Promise<Source[]> => {
  const sources = selectChannels(channels, 'file').map((one) => openFileSource(one, nowMs));
  for (const [source, own] of groupBySource(selectChannels(channels, 'modbus'))) {
    const { ModbusPoller } = await import('./modbus-source.ts');
    sources.push(new ModbusPoller(source, own));
  }
  for (const [source, own] of groupBySource(selectChannels(channels, 'mqtt'))) {
    const { MqttSubscriber } = await import('./mqtt-source.ts');
    sources.push(new MqttSubscriber(source, own));
  }
  return sources;
};
