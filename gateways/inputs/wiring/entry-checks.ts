/** Checks that apply to both sources and channels of a wiring table. */
import { SENSOR_RANGE_M } from '../../../protocol/cabinet/sensor-readings.ts';
import { parseLength } from '../../../protocol/district/length.ts';

/** Reports a mistake in an entry of the table, at `key` or else at the entry itself. */
export type ReportMistake = (key: string | undefined, message: string) => void;

/** Reports the keys that would have no effect, so that no setting is ignored in silence. */
export const rejectKeys = <Entry extends object>(
  entry: Entry,
  keys: readonly (keyof Entry & string)[],
  subject: string,
  report: ReportMistake,
): void => {
  for (const key of keys) if (key in entry) report(key, `does not apply to ${subject}; remove it`);
};

/** Returns a length in metres, or NaN after it has reported a mistake. */
export const readMetres = <Key extends string>(
  entry: Partial<Record<Key, number | string>>,
  key: Key,
  report: ReportMistake,
): number | undefined => {
  const value: number | string | undefined = entry[key];
  if (typeof value !== 'string') return value;
  const lengthM = parseLength(value);
  if (lengthM <= SENSOR_RANGE_M) return lengthM;
  report(
    key,
    `must be a length of up to ${SENSOR_RANGE_M} m; write it like 15.2, "15.2 m" or "50 ft"`,
  );
  return Number.NaN;
};

export const checkTopics = <Key extends string>(
  entry: Partial<Record<Key, string>>,
  keys: readonly Key[],
  report: ReportMistake,
): void => {
  for (const key of keys) {
    if (/[#+\0]/.test(entry[key] ?? '')) report(key, 'must name one topic, without + or #');
  }
};
