/** The text of entries that the primary has measured goes into its message unchanged. */
import { expect, test } from 'vitest';
import { decode, encode } from '../../../protocol/cluster/codec.ts';
import { entriesText } from '../../../protocol/cluster/entries-text.ts';

test.each(['a', '"entries":0', '\\"entries":0', "$& $' $1"])('also with the name %s', (name) => {
  const entriesOf = (term: number) => [
    { term, command: { kind: 'term.open' as const, leader: name } },
  ];
  const payload = { term: 2, prevIndex: 0, prevTerm: 0, entries: entriesOf(2), commit: 0 };
  const header = { timestamp: 1, group: name, incarnation: 1, counter: 1 };
  const type = 'replica.prepare';
  for (const measured of [payload.entries, entriesOf(1)]) {
    entriesText(measured);
    const bytes = encode({ type, ...payload }, { id: name, ...header });
    const whole = JSON.stringify({ type, sender_id: name, ...header, payload });
    expect(new TextDecoder().decode(bytes)).toBe(whole);
    expect(decode(bytes)).toMatchObject({ message: payload });
  }
});
