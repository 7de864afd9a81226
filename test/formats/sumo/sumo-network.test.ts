/** A network is either parsed completely, or rejected with the number of the invalid line. */
import { describe, expect, test } from 'vitest';
import { readSumoNetwork } from '../../../formats/sumo/network/sumo-network.ts';
import { twoLights } from './read-fixture.ts';

const parseError = async (text: string) =>
  readSumoNetwork([text]).then(
    () => 'no error',
    (error: Error) => `${error.name}: ${error.message}`,
  );

describe('parsing a network', () => {
  test('the result does not depend on the chunk size', async () => {
    const whole = await readSumoNetwork([twoLights]);
    const pieces = twoLights.match(/[\s\S]{1,7}/g) ?? [];
    expect(await readSumoNetwork(pieces)).toEqual(whole);
    expect(whole.edges.size).toBe(15);
    expect(whole.junctions.map(({ id }) => id)).toEqual(['west', 'mid', 'east', 'w', 's', 'n']);
    expect(whole.connections).toHaveLength(19);
    expect(whole.programs.map(({ light, id }) => `${light} ${id}`)).toEqual([
      'west day',
      'west night',
      'east 0',
    ]);
  });

  test('U-turns are recognised in both right-hand and left-hand traffic', async () => {
    const left = twoLights.replaceAll(' dir="l"', ' dir="T"');
    const turns = async (text: string) =>
      (await readSumoNetwork([text])).connections.map(({ direction }) => direction);
    expect(await turns(left)).toEqual(
      (await turns(twoLights)).map((direction) => (direction === 'l' ? 't' : direction)),
    );
  });

  test('index 0 of a matrix row is the rightmost character', async () => {
    const { junctions } = await readSumoNetwork([twoLights]);
    const row = junctions[0]?.requests[3];
    expect([...(row?.foes ?? [])].sort()).toEqual([0, 1, 5, 6]);
    const left = junctions[0]?.requests[1];
    expect([...(left?.foes ?? [])].sort()).toEqual([3, 4, 5, 6]);
    expect([...(left?.response ?? [])].sort()).toEqual([4, 5, 6]);
  });

  test.each([
    ['an empty file', '', 'line 1: the file contains no network'],
    ['a file with only whitespace', '\n \n', 'the file contains no network'],
    ['plain text', 'hello', 'line 1: not an XML file'],
    [
      'a different root element',
      '<routes/>',
      'line 1: the root element is <routes>, but a SUMO network has <net>',
    ],
    ['a mismatched closing tag', '<net>\n<edge id="a">\n</net>', 'line 3: Unexpected close tag'],
    [
      'a lane without a length',
      '<net>\n<edge id="a"><lane id="b" speed="1"/>',
      'is missing the attribute length',
    ],
    [
      'a non-numeric length',
      '<net>\n<edge id="a"><lane id="b" speed="1" length="long"/>',
      'line 2: <lane> has length="long", which is not a number',
    ],
    [
      'a request outside a junction',
      '<net>\n<request/></net>',
      'line 2: <request> outside a <junction>',
    ],
    ['a phase outside a program', '<net>\n<phase/></net>', 'line 2: <phase> outside a <tlLogic>'],
  ])('%s is rejected with the line number', async (_, text, message) => {
    expect(await parseError(text)).toContain(message);
  });

  test('a file that is truncated at any point is rejected with the name of the open element', async () => {
    const end = twoLights.lastIndexOf('</net>');
    for (const length of [60, 700, 5000, twoLights.indexOf('<phase') + 9, end - 30, end]) {
      expect(await parseError(twoLights.slice(0, length))).toMatch(
        /^NetworkError: line \d+: (the file is truncated inside <|the file contains no network)/,
      );
    }
    const message = await parseError(twoLights.slice(0, twoLights.indexOf('<request')));
    expect(message).toContain('truncated inside <junction>');
  });
});
