/**
 * Untrusted XML is parsed safely: custom entities, excessive nesting and prototype pollution are
 * rejected.
 */
import { expect, test } from 'vitest';
import { readSumoConfig } from '../../../formats/sumo/io/config.ts';
import {
  ATTRIBUTES_MAX,
  DEPTH_MAX,
  GAP_CHARACTERS_MAX,
  VALUE_CHARACTERS_MAX,
} from '../../../formats/sumo/io/xml.ts';
import { readSumoNetwork } from '../../../formats/sumo/network/sumo-network.ts';
import { readTrips } from '../../../studies/drive/results/trips.ts';

const laughs = '<!DOCTYPE net [\n<!ENTITY a "ha">\n<!ENTITY b "&a;&a;&a;">\n]>\n<net x="&b;"/>';
const names = Array.from({ length: ATTRIBUTES_MAX + 1 }, (_, k) => `a${k}="1"`).join(' ');
const rows: readonly [string, string, RegExp][] = [
  ['a custom entity', laughs, /^line \d: the file has a DOCTYPE/],
  [
    'an external DTD',
    '<!DOCTYPE net SYSTEM "file:///etc/passwd"><net/>',
    /^line 1: the file has a DOCTYPE/,
  ],
  [
    'an undefined entity reference',
    '<net>\n<edge id="&constructor;"/></net>',
    /^line 2: Invalid character/,
  ],
  [
    'an attribute named __proto__',
    '<net>\n<edge __proto__="1" id="a"/></net>',
    /^line 2: the attribute name __proto__ is not allowed/,
  ],
  [
    'an attribute named after an Object method',
    '<net>\n<edge hasOwnProperty="1" id="a"/></net>',
    /^line 2: the attribute name hasOwnProperty is not allowed/,
  ],
  ['endless spaces', `<net>${' '.repeat(GAP_CHARACTERS_MAX)}`, /^line 1: .* than \d+ characters/],
  ['excessive nesting', '<net>'.repeat(100_000), /^line 1: <net> is nested more than/],
  ['an element with too many attributes', `<net ${names}/>`, /^line 1: <net> has 257 attributes/],
  [
    'an oversized attribute value',
    `<net a="${'x'.repeat(VALUE_CHARACTERS_MAX + 1)}"/>`,
    /^line 1: /,
  ],
];

test.each(rows)(
  '%s is rejected with the line number, in every file type',
  async (_, text, message) => {
    await expect(readSumoNetwork([text])).rejects.toThrow(message);
    expect(() => readSumoConfig(text)).toThrow(message);
    expect(() => readTrips(text)).toThrow(message);
  },
);

test('elements are parsed up to the maximum depth', async () => {
  const text = `<net>${'<param>'.repeat(DEPTH_MAX - 1)}${'</param>'.repeat(DEPTH_MAX - 1)}</net>`;
  expect((await readSumoNetwork([text])).edges.size).toBe(0);
});
