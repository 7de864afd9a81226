/** Tests the parsing of SUMO configuration files. */
import { expect, test } from 'vitest';
import { readSumoConfig } from '../../../formats/sumo/io/config.ts';
import { SumoError } from '../../../formats/sumo/io/error.ts';

const parseOptions = (...options: string[]) =>
  readSumoConfig(`<configuration>\n<input>${options.join('')}</input>\n</configuration>`);

test('the network, the additional files and the begin and end times are parsed', () => {
  expect(
    parseOptions(
      '<net-file value="town.net.xml"/>',
      '<additional-files value="a.xml, b.xml,c.xml"/>',
      '<begin value="25200"/><end value="1:08:00:00.5"/>',
    ),
  ).toEqual({
    values: expect.any(Map),
    network: 'town.net.xml',
    additional: ['a.xml', 'b.xml', 'c.xml'],
    routes: [],
    beginS: 25_200,
    endS: 115_200.5,
  });
});

test('SUMO’s short option names are accepted, and an end time of -1 means no end', () => {
  expect(parseOptions('<n value="x.net.xml"/>', '<a value="d.xml"/>', '<e value="-1"/>')).toEqual({
    values: expect.any(Map),
    network: 'x.net.xml',
    additional: ['d.xml'],
    routes: [],
    beginS: 0,
  });
});

test('a value can be given in `value`, in `v` or as text content, and can contain variables', () => {
  const options = [
    `<net-file v="\${TOWN}.net.xml"/>`,
    '<end>\n 0:10:00 </end>',
    `<r v="\${NONE}a"/>`,
  ];
  const text = `<configuration>${options.join('')}</configuration>`;
  expect(readSumoConfig(text, { TOWN: 'old town' })).toMatchObject({
    network: 'old town.net.xml',
    endS: 600,
    routes: ['a'],
  });
});

test('CDATA sections, character references and percent-encoding are decoded', () => {
  const text = `<configuration><!-- <n v="x"/> --><n><![CDATA[my town.xml]]></n><r v="a&#46;xml"/><a v="S%C3%BCd%20b.xml"/></configuration>`;
  expect(readSumoConfig(text)).toMatchObject({
    network: 'my town.xml',
    routes: ['a.xml'],
    additional: ['Süd b.xml'],
  });
});

test('file names are separated only by commas', () => {
  const { additional } = parseOptions(
    '<n v="x"/>',
    '<additional-files value="my types.xml, b.xml"/>',
  );
  expect(additional).toEqual(['my types.xml', 'b.xml']);
});

test.each([
  ['<configuration><input></input></configuration>', 'the configuration specifies no network'],
  ['<configuration><n value="x"/>', 'line 1: the file is truncated inside <configuration>'],
  ['<configuration><n value="x"/><begin value="soon"/></configuration>', 'option begin is “soon”'],
])('the configuration %s is rejected with the reason', (text, message) => {
  expect(() => readSumoConfig(text)).toThrow(SumoError);
  expect(() => readSumoConfig(text)).toThrow(message);
});
