/** Tests the times of day that the web UI shows. */
import { computed } from '@preact/signals';
import { expect, test } from 'vitest';
import { formatExpiry, formatTimestamp, setTimeZone } from '../../visualizer/view-model/format.ts';

test('a time that was rendered before the district’s time zone arrived follows that zone', () => {
  const atMs = Date.UTC(2027, 0, 10, 14, 2, 23);
  const texts = [computed(() => formatTimestamp(atMs)), computed(() => formatExpiry(atMs, atMs))];
  setTimeZone('UTC');
  expect(texts.map(({ value }) => value)).toEqual(['14:02:23.000', 'until 14:02']);
  setTimeZone('America/Phoenix');
  expect(texts.map(({ value }) => value)).toEqual(['07:02:23.000', 'until 07:02']);
});
