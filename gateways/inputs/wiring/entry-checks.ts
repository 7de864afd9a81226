/** Checks that apply to both sources and channels of a wiring table. */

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

export const checkTopics = <Key extends string>(
  entry: Partial<Record<Key, string>>,
  keys: readonly Key[],
  report: ReportMistake,
): void => {
  for (const key of keys) {
    if (/[#+\0]/.test(entry[key] ?? '')) report(key, 'must name one topic, without + or #');
  }
};
