/** Validates where the value of a channel comes from. */
import { resolve } from 'node:path';
import type { ChannelEntry } from '../../../protocol/cabinet/wiring-table.ts';
import { checkTopics, type ReportMistake, rejectKeys } from './entry-checks.ts';
import type { Address, ModbusSource, MqttSource } from './wiring.ts';

const FILE_KEYS = ['file', 'maxAgeS'] as const;
const MODBUS_KEYS = ['input', 'coil'] as const;
const MQTT_KEYS = ['topic', 'movingTopic', 'availabilityTopic'] as const;

interface Scope {
  readonly folder: string;
  /** The sources by name. A source with a mistake is undefined. */
  readonly sources: ReadonlyMap<string, ModbusSource | MqttSource | undefined>;
  readonly report: ReportMistake;
}

/** Returns undefined if a mistake leaves the address undefined. */
export const resolveAddress = (entry: ChannelEntry, scope: Scope): Address | undefined => {
  const { folder, sources, report } = scope;
  if (entry.source === undefined) {
    if (entry.file === undefined) {
      report(undefined, 'needs either a file, or a source with an input, a coil or a topic');
      return undefined;
    }
    rejectKeys(entry, [...MODBUS_KEYS, ...MQTT_KEYS], 'a file', report);
    const maxAgeMs = entry.maxAgeS === undefined ? undefined : entry.maxAgeS * 1000;
    return { kind: 'file', path: resolve(folder, entry.file), maxAgeMs };
  }
  if (!sources.has(entry.source)) {
    const known = [...sources.keys()].join(', ') || 'none';
    report('source', `no source is named ${entry.source}; the table defines ${known}`);
  }
  const source = sources.get(entry.source);
  if (!source) return undefined;
  return source.kind === 'modbus'
    ? resolveModbusAddress(entry, source, report)
    : resolveMqttAddress(entry, source, report);
};

const resolveModbusAddress = (
  entry: ChannelEntry,
  source: ModbusSource,
  report: ReportMistake,
): Address | undefined => {
  rejectKeys(entry, [...FILE_KEYS, ...MQTT_KEYS], 'Modbus', report);
  if (entry.kind === 'zone') report('source', 'a zone needs counts, from MQTT or a file');
  const address = entry.input ?? entry.coil;
  if (address === undefined || ('input' in entry && 'coil' in entry)) {
    report(undefined, 'a Modbus channel needs either an input or a coil');
    return undefined;
  }
  return { kind: 'modbus', source, table: 'input' in entry ? 'input' : 'coil', address };
};

const resolveMqttAddress = (
  entry: ChannelEntry,
  source: MqttSource,
  report: ReportMistake,
): Address | undefined => {
  rejectKeys(entry, [...FILE_KEYS, ...MODBUS_KEYS], 'MQTT', report);
  if (entry.kind !== 'zone') rejectKeys(entry, ['movingTopic'], 'anything but a zone', report);
  checkTopics(entry, MQTT_KEYS, report);
  const { topic, movingTopic, availabilityTopic } = entry;
  if (topic !== undefined) return { kind: 'mqtt', source, topic, movingTopic, availabilityTopic };
  report(undefined, 'an MQTT channel needs a topic');
  return undefined;
};
