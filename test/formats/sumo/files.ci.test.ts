/** Tests the path and size restrictions on the files of an untrusted scenario. */
import { cpSync, mkdirSync, mkdtempSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { deflateSync, gzipSync } from 'node:zlib';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { SumoError } from '../../../formats/sumo/io/error.ts';
import { CONFIG_BYTES_MAX, streamNetworkText } from '../../../formats/sumo/io/files.ts';
import { readScenario } from '../../../formats/sumo/scenario.ts';
import { removeFolder } from '../../remove-folder.ts';

const network = fileURLToPath(new URL('./two-lights.net.xml', import.meta.url));
let parent: string;
let folder: string;

beforeEach(() => {
  parent = mkdtempSync(join(tmpdir(), 'greenwave-scenario-'));
  folder = join(parent, 'town');
  mkdirSync(folder);
  cpSync(network, join(folder, 'town.net.xml'));
});
afterEach(() => removeFolder(parent));

const scenario = (...options: string[]): string => {
  const file = join(folder, 'town.sumocfg');
  const all = ['<net-file value="town.net.xml"/>', ...options].join('');
  writeFileSync(file, `<configuration><input>${all}</input></configuration>`);
  return file;
};
const additional = (content: string): string => {
  writeFileSync(join(folder, 'more.xml'), `<additional>${content}</additional>`);
  return '<additional-files value="more.xml"/>';
};

describe('a scenario', () => {
  test('may reference files in its directory and in subdirectories', async () => {
    mkdirSync(join(folder, 'below'));
    cpSync(network, join(folder, 'below', 'town.net.xml'));
    const file = scenario('<n value="x"/>', '<tripinfo-output value="below/trips.xml"/>');
    const detector = '<e1Detector id="a" lane="x" pos="1" freq="9" file="a.xml"/>';
    expect((await readScenario(file)).network).toBe(join(folder, 'town.net.xml'));
    const more = await readScenario(scenario(additional(detector)));
    expect(more.additional).toEqual([join(folder, 'more.xml')]);
  });

  test.each([
    ['a network outside its directory', '<net-file value="../town.net.xml"/>'],
    [
      'a list with one file outside its directory',
      '<additional-files value="more.xml, ../../etc/more.xml"/>',
    ],
    ['an output file outside its directory', '<tripinfo-output value="/etc/cron.d/trips"/>'],
    ['a network host as an output', '<summary value="example.org:80"/>'],
    ['an outside path in the short attribute `v`', '<summary-output v="../summary.xml"/>'],
    ['an outside path as text content', '<log>../log.txt</log>'],
    ['an outside directory with a backslash', '<save-state.prefix value="..\\\\state"/>'],
  ])('that references %s is rejected with the option name', async (_, option) => {
    const refused = expect(readScenario(scenario(option))).rejects;
    await refused.toThrow(SumoError);
    await refused.toThrow(
      /town\.sumocfg: options reference files outside the scenario's directory: <[\w.-]+ value=/,
    );
  });

  test('may reference files in the directory given by --scenario-root', async () => {
    cpSync(network, join(parent, 'other.net.xml'));
    const above = '<net-file value="../other.net.xml"/>';
    const read = await readScenario(scenario(above), { reach: parent });
    expect(read.network).toBe(join(parent, 'other.net.xml'));
    const farther = scenario(above, '<log value="../../log.txt"/>');
    await expect(readScenario(farther, { reach: parent })).rejects.toThrow('../../log.txt');
  });

  test.each(['town.rou.xml', 'more.xml'])(
    'whose vehicle types write outside its directory is rejected: in %s',
    async (name) => {
      const param = '<param key="device.ssm.file" value="/etc/ssm.xml"/>';
      writeFileSync(join(folder, name), `<routes>\n<vType id="a">${param}</vType></routes>`);
      const option = name === 'more.xml' ? 'additional-files' : 'route-files';
      await expect(readScenario(scenario(`<${option} value="${name}"/>`))).rejects.toThrow(
        `${name}: line 2: <param`,
      );
    },
  );

  test('is rejected with all outside paths in one message', async () => {
    const file = scenario('<route-files value="/a.xml"/>', '<log value="../b.log"/>');
    await expect(readScenario(file)).rejects.toThrow(
      `outside the scenario's directory: <route-files value="/a.xml"/>, <log value="../b.log"/>`,
    );
  });

  test('that escapes its directory through a symbolic link is rejected', {
    tags: 'posix',
  }, async () => {
    cpSync(network, join(parent, 'other.net.xml'));
    symlinkSync(join(parent, 'other.net.xml'), join(folder, 'linked.net.xml'));
    const file = scenario('<net-file value="linked.net.xml"/>');
    // The message suggests the shorter of the relative and absolute paths, which depends on the
    // location of the checkout.
    const nearby = relative('', parent);
    const reach = nearby.length < parent.length ? nearby : parent;
    await expect(readScenario(file)).rejects.toThrow(
      `${file}: options reference files outside the scenario's directory: ` +
        `<net-file value="linked.net.xml"/>; if you trust the scenario, add --scenario-root ${reach}`,
    );
  });

  test('that writes through a symbolic link is rejected, even if the target does not exist yet', {
    tags: 'posix',
  }, async () => {
    symlinkSync(parent, join(folder, 'out'));
    symlinkSync(join(parent, 'new.xml'), join(folder, 'trips.xml'));
    for (const name of ['out/trips.xml', 'trips.xml']) {
      const file = scenario(`<tripinfo-output value="${name}"/>`);
      await expect(readScenario(file)).rejects.toThrow(`<tripinfo-output value="${name}"/>`);
      await readScenario(file, { reach: parent });
    }
  });

  test('that percent-encodes an outside path is rejected, because SUMO decodes paths', async () => {
    const file = scenario('<tripinfo-output value="%2e%2e/trips.xml"/>');
    await expect(readScenario(file)).rejects.toThrow('<tripinfo-output value="../trips.xml"/>');
  });

  test.each([
    ['<timedEvent type="SaveTLSStates" source="a" dest="../a.xml"/>'],
    ['<calibrator id="a" edge="a" pos="0" output="../a.xml"/>'],
    [
      '<tlLogic id="a" programID="b" type="actuated"><param key="file" value="../a.xml"/></tlLogic>',
    ],
    ['<include href="../a.xml"/>'],
    ['<include href="below/b.xml"/>'],
  ])('with %s is rejected, both in an additional file and in the network', async (element) => {
    mkdirSync(join(folder, 'below'));
    writeFileSync(
      join(folder, 'below', 'b.xml'),
      '<additional><a file="../../a.xml"/></additional>',
    );
    await expect(readScenario(scenario(additional(element)))).rejects.toThrow('/a.xml, which is');
    writeFileSync(join(folder, 'town.net.xml'), `<net>${element}</net>`);
    await expect(readScenario(scenario())).rejects.toThrow(/\/a.xml, which is|includes below/);
  });

  test('whose detectors write outside its directory is rejected with the line number', async () => {
    const detector = '\n<e1Detector id="a" lane="x" pos="1" freq="9" file="../../.profile"/>';
    await expect(readScenario(scenario(additional(detector)))).rejects.toThrow(
      `${join(folder, 'more.xml')}: line 2: <e1Detector> references ../../.profile`,
    );
  });

  test('that is actually a network is reported as one, regardless of its size', async () => {
    const file = join(folder, 'long.net.xml');
    writeFileSync(file, `<net>${' '.repeat(CONFIG_BYTES_MAX)}</net>`);
    await expect(readScenario(file)).rejects.toThrow('the file is a network; specify the scenario');
  });

  test('whose configuration exceeds the size limit is rejected', async () => {
    const file = scenario(' '.repeat(CONFIG_BYTES_MAX));
    await expect(readScenario(file)).rejects.toThrow(/but a configuration may have at most/);
  });
});

describe('additional files', () => {
  const program = (light: string) =>
    `<tlLogic id="${light}" programID="mine"><phase duration="9" state="G"/></tlLogic>`;

  test('load the programs of included files at the position of the include', async () => {
    mkdirSync(join(folder, 'below'));
    const included = `<additional>${program('b')}<include href="c.xml"/></additional>`;
    writeFileSync(join(folder, 'below', 'b.xml'), included);
    writeFileSync(join(folder, 'below', 'c.xml'), `<additional>${program('c')}</additional>`);
    const text = `${program('a')}<include href="below/b.xml"/>${program('d')}`;
    const { roads } = await readScenario(scenario(additional(text)));
    const lights = roads.programs.filter(({ id }) => id === 'mine').map(({ light }) => light);
    expect(lights).toEqual(['a', 'b', 'c', 'd']);
  });

  test('with circular includes are rejected', async () => {
    const file = scenario(additional('<include href="more.xml"/>'));
    await expect(readScenario(file)).rejects.toThrow(
      'more.xml: line 1: includes are nested more than',
    );
  });

  test('may contain very long shapes', async () => {
    const shape = '1234.56,6543.21 '.repeat(20_000);
    const file = scenario(additional(`<poly id="sea" shape="${shape}"/>${program('a')}`));
    expect((await readScenario(file)).roads.programs.at(-1)?.id).toBe('mine');
  });
});

test('a scenario for SUMO’s mesoscopic model is rejected, but its programs can be imported', async () => {
  const file = scenario('<mesosim value="true"/>', '<route-files value="none.xml"/>');
  await expect(readScenario(file)).rejects.toThrow('remove that option');
  expect((await readScenario(file, { isForPrograms: true })).roads.programs).toHaveLength(3);
});

test.each([
  ['across a chunk boundary', ' '.repeat(65_530), ''],
  ['with a character reference', '', '&#46;'],
])(
  'an outside path in a vehicle parameter is detected in a route file: %s',
  async (_, before, dot) => {
    const key = `device.ssm${dot || '.'}file`;
    const text = `<routes>${before}<vehicle><param key="${key}" value="../a"/></vehicle></routes>`;
    writeFileSync(join(folder, 'cars.xml'), text);
    const file = scenario('<route-files value="cars.xml"/>');
    await expect(readScenario(file)).rejects.toThrow('cars.xml: line 1: <param> references ../a');
  },
);

describe('a compressed network', () => {
  const read = async (file: string, charactersMax?: number) => {
    let length = 0;
    for await (const piece of streamNetworkText(file, charactersMax)) length += piece.length;
    return length;
  };

  test('is decompressed only up to the size limit', async () => {
    const file = join(folder, 'bomb.net.xml.gz');
    writeFileSync(file, gzipSync(Buffer.alloc(8_000_000, 0x20)));
    expect(await read(file)).toBe(8_000_000);
    await expect(read(file, 1_000_000)).rejects.toThrow(
      'the file exceeds the limit of 1000000 characters',
    );
  });

  test('is refused if it expands more than real data does', async () => {
    const file = join(folder, 'repeated.net.xml.gz');
    writeFileSync(file, gzipSync('<a/>'.repeat(5_000_000)));
    await expect(read(file)).rejects.toThrow('expands to more than 250 times its size');
  });

  test('that is truncated or missing raises an error instead of hanging', async () => {
    const file = join(folder, 'cut.net.xml.gz');
    writeFileSync(file, gzipSync('<net></net>').subarray(0, 20));
    await expect(read(file)).rejects.toThrow('unexpected end of file');
    await expect(read(join(folder, 'none.gz'))).rejects.toThrow('ENOENT');
  });
});

/** SUMO 1.15 accepts all of these encodings and compression formats. */
describe('a network is decoded', () => {
  const text = (encoding: string) =>
    `<?xml version="1.0" encoding="${encoding}"?>\n<net><junction id="Süd"/></net>\n`;
  const utf16 = (of: string) => Buffer.from(of, 'utf16le');
  const latin1 = (of: string) => Buffer.from(of, 'latin1');

  test.each([
    ['in UTF-8 with a byte order mark', 'UTF-8', Buffer.from(`\ufeff${text('UTF-8')}`)],
    ['in its declared encoding', 'ISO-8859-1', latin1(text('ISO-8859-1'))],
    ['in UTF-16', 'UTF-16', utf16(`\ufeff${text('UTF-16')}`)],
    ['in big-endian UTF-16', 'UTF-16', utf16(`\ufeff${text('UTF-16')}`).swap16()],
    ['from gzip, regardless of the file extension', 'UTF-8', gzipSync(text('UTF-8'))],
    ['from gzip, in its declared encoding', 'ISO-8859-1', gzipSync(latin1(text('ISO-8859-1')))],
    ['from zlib', 'UTF-8', deflateSync(text('UTF-8'))],
  ])('%s', async (_, encoding, bytes) => {
    for (const name of ['town.net.xml', 'town.net.xml.gz']) {
      const file = join(folder, name);
      writeFileSync(file, bytes);
      let read = '';
      for await (const piece of streamNetworkText(file)) read += piece;
      expect(read).toBe(text(encoding));
    }
  });

  test('only if its encoding is UTF-8 or is declared', async () => {
    writeFileSync(join(folder, 'town.net.xml'), latin1(text('UTF-8')));
    await expect(readScenario(scenario())).rejects.toThrow(
      'town.net.xml: the file is not encoded in UTF-8: line 2 contains a byte that is “ü” in Windows-1252',
    );
  });
});
