/** Validates a source of a wiring table and reads its password and certificates. */
import { readFileSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import type { SourceEntry } from '../../../protocol/cabinet/wiring-table.ts';
import { decodeText, EncodingError } from '../../../protocol/input-text.ts';
import { formatReadError } from '../../../runtime/files/system-errors.ts';
import { checkTopics, type ReportMistake, rejectKeys } from './entry-checks.ts';
import type { ModbusSource, MqttSource } from './wiring.ts';

const DEFAULT_PORTS = new Map([
  ['modbus:', 502],
  ['mqtt:', 1883],
  ['mqtts:', 8883],
]);
const DEFAULT_HEARTBEAT_TIMEOUT_S = 3;
const FILE_BYTES_MAX = { passwordFile: 4096, caFile: 1024 * 1024 };
const TOPIC_KEYS = ['availabilityTopic', 'heartbeatTopic'] as const;

interface Scope {
  /** The directory of the wiring table, against which relative paths are resolved. */
  readonly folder: string;
  readonly report: ReportMistake;
}

/** Returns undefined if the URL is invalid. No message quotes the URL, which may hold a password. */
export const resolveSource = (
  name: string,
  entry: SourceEntry,
  scope: Scope,
): ModbusSource | MqttSource | undefined => {
  const { report } = scope;
  const url = URL.canParse(entry.url) ? new URL(entry.url) : undefined;
  const defaultPort = DEFAULT_PORTS.get(url?.protocol ?? '');
  if (entry.url.includes('@')) {
    report('url', 'must not contain credentials; use username and passwordFile');
    return undefined;
  }
  if (!url?.hostname || !defaultPort || url.port === '0' || url.pathname.length > 1 || url.search) {
    report('url', 'must be modbus://HOST:502, mqtt://HOST:1883 or mqtts://HOST:8883');
    return undefined;
  }
  const host = url.hostname.replace(/^\[|\]$/g, '');
  const port = Number(url.port || defaultPort);
  if (url.protocol === 'modbus:') {
    const mqttKeys = ['username', 'passwordFile', 'caFile', 'heartbeatTimeoutS'] as const;
    rejectKeys(entry, [...mqttKeys, ...TOPIC_KEYS], 'Modbus', report);
    return { kind: 'modbus', name, host, port, unit: entry.unit ?? 1 };
  }
  const isTls = url.protocol === 'mqtts:';
  const { username, availabilityTopic, heartbeatTopic, heartbeatTimeoutS } = entry;
  rejectKeys(entry, ['unit'], 'MQTT', report);
  if (!isTls) rejectKeys(entry, ['caFile'], 'mqtt://, which has no TLS', report);
  if (heartbeatTopic === undefined)
    rejectKeys(entry, ['heartbeatTimeoutS'], 'a source without heartbeatTopic', report);
  if (entry.passwordFile !== undefined && username === undefined)
    report('passwordFile', 'needs a username');
  checkTopics(entry, TOPIC_KEYS, report);
  return {
    kind: 'mqtt',
    name,
    host,
    port,
    isTls,
    username,
    password: readReferencedFile(entry, 'passwordFile', scope),
    ca: readReferencedFile(entry, 'caFile', scope),
    availabilityTopic,
    heartbeatTopic,
    heartbeatTimeoutMs: (heartbeatTimeoutS ?? DEFAULT_HEARTBEAT_TIMEOUT_S) * 1000,
  };
};

/** Returns the text of the file that `key` names, without its final line breaks. */
const readReferencedFile = (
  entry: SourceEntry,
  key: keyof typeof FILE_BYTES_MAX,
  { folder, report }: Scope,
): string | undefined => {
  if (entry[key] === undefined) return undefined;
  const path = resolve(folder, entry[key]);
  try {
    const stats = statSync(path);
    const isUsable = stats.isFile() && stats.size <= FILE_BYTES_MAX[key];
    const text = isUsable ? decodeText(readFileSync(path)).replace(/[\r\n]+$/, '') : '';
    if (text !== '') return text;
    report(key, `${path} must be a file of 1 to ${FILE_BYTES_MAX[key]} bytes`);
  } catch (error) {
    // The message of an `EncodingError` quotes a character of the file.
    report(
      key,
      error instanceof EncodingError ? `save ${path} as UTF-8` : formatReadError(path, error),
    );
  }
  return undefined;
};
