/** Proves which files a scenario of unknown origin may name, and how long they may be. */
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { deflateSync, gzipSync } from 'node:zlib';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { SumoError } from '../../../integrations/sumo/error.ts';
import { CONFIG_BYTES_MAX, networkText } from '../../../integrations/sumo/files.ts';
import { readScenario } from '../../../integrations/sumo/scenario.ts';

const network = fileURLToPath(new URL('./two-lights.net.xml', import.meta.url));
let around: string;
let folder: string;

beforeEach(() => {
  around = mkdtempSync(join(tmpdir(), 'greenwave-scenario-'));
  folder = join(around, 'town');
  mkdirSync(folder);
  cpSync(network, join(folder, 'town.net.xml'));
});
afterEach(() => rmSync(around, { recursive: true }));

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
  test('may name files in its folder, and in folders below', async () => {
    mkdirSync(join(folder, 'below'));
    cpSync(network, join(folder, 'below', 'town.net.xml'));
    const file = scenario('<n value="x"/>', '<tripinfo-output value="below/trips.xml"/>');
    const detector = '<e1Detector id="a" lane="x" pos="1" freq="9" file="a.xml"/>';
    expect((await readScenario(file)).network).toBe(join(folder, 'town.net.xml'));
    const more = await readScenario(scenario(additional(detector)));
    expect(more.additional).toEqual([join(folder, 'more.xml')]);
  });

  test.each([
    ['a network of elsewhere', '<net-file value="../town.net.xml"/>'],
    ['a list with one of elsewhere', '<additional-files value="more.xml, ../../etc/more.xml"/>'],
    ['what SUMO is to write elsewhere', '<tripinfo-output value="/etc/cron.d/trips"/>'],
    ['a host to which SUMO is to send results', '<summary value="example.org:80"/>'],
    ['a place of elsewhere in the short form', '<summary-output v="../summary.xml"/>'],
    ['a place of elsewhere as text', '<log>../log.txt</log>'],
    ['a folder of elsewhere, with a backslash', '<save-state.prefix value="..\\\\state"/>'],
  ])('that names %s is rejected, with the name', async (_, option) => {
    const refused = expect(readScenario(scenario(option))).rejects;
    await refused.toThrow(SumoError);
    await refused.toThrow(/town\.sumocfg: it names what is outside of its folder: <[\w.-]+ value=/);
  });

  test('may name what is in the folder that the user gives', async () => {
    cpSync(network, join(around, 'other.net.xml'));
    const above = '<net-file value="../other.net.xml"/>';
    const read = await readScenario(scenario(above), { reach: around });
    expect(read.network).toBe(join(around, 'other.net.xml'));
    const farther = scenario(above, '<log value="../../log.txt"/>');
    await expect(readScenario(farther, { reach: around })).rejects.toThrow('../../log.txt');
  });

  test.each(['town.rou.xml', 'more.xml'])(
    'whose vehicle types write elsewhere is rejected: in %s',
    async (name) => {
      const param = '<param key="device.ssm.file" value="/etc/ssm.xml"/>';
      writeFileSync(join(folder, name), `<routes>\n<vType id="a">${param}</vType></routes>`);
      const option = name === 'more.xml' ? 'additional-files' : 'route-files';
      await expect(readScenario(scenario(`<${option} value="${name}"/>`))).rejects.toThrow(
        `${name}: line 2: <param`,
      );
    },
  );

  test('is rejected with all outside names at once', async () => {
    const file = scenario('<route-files value="/a.xml"/>', '<log value="../b.log"/>');
    await expect(readScenario(file)).rejects.toThrow(
      'outside of its folder: <route-files value="/a.xml"/>, <log value="../b.log"/>',
    );
  });

  test('that leaves its folder by a symbolic link is rejected', async () => {
    cpSync(network, join(around, 'other.net.xml'));
    symlinkSync(join(around, 'other.net.xml'), join(folder, 'linked.net.xml'));
    const file = scenario('<net-file value="linked.net.xml"/>');
    // The shorter name, which depends on where the clone is.
    const nearby = relative('', around);
    const reach = nearby.length < around.length ? nearby : around;
    await expect(readScenario(file)).rejects.toThrow(
      `${file}: it names what is outside of its folder: <net-file value="linked.net.xml"/>; if you trust it, add --reach ${reach}`,
    );
  });

  test('that writes through a symbolic link is rejected, also if there is no file yet', async () => {
    symlinkSync(around, join(folder, 'out'));
    symlinkSync(join(around, 'new.xml'), join(folder, 'trips.xml'));
    for (const name of ['out/trips.xml', 'trips.xml']) {
      const file = scenario(`<tripinfo-output value="${name}"/>`);
      await expect(readScenario(file)).rejects.toThrow(`<tripinfo-output value="${name}"/>`);
      await readScenario(file, { reach: around });
    }
  });

  test('that hides where it writes is rejected: SUMO reads names as in URLs', async () => {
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
  ])('with %s is rejected, in an additional file and in the network', async (element) => {
    mkdirSync(join(folder, 'below'));
    writeFileSync(
      join(folder, 'below', 'b.xml'),
      '<additional><a file="../../a.xml"/></additional>',
    );
    await expect(readScenario(scenario(additional(element)))).rejects.toThrow('/a.xml, which is');
    writeFileSync(join(folder, 'town.net.xml'), `<net>${element}</net>`);
    await expect(readScenario(scenario())).rejects.toThrow(/\/a.xml, which is|includes below/);
  });

  test('whose detectors write outside is rejected, with the line', async () => {
    const detector = '\n<e1Detector id="a" lane="x" pos="1" freq="9" file="../../.profile"/>';
    await expect(readScenario(scenario(additional(detector)))).rejects.toThrow(
      `${join(folder, 'more.xml')}: line 2: <e1Detector> names ../../.profile`,
    );
  });

  test('that is a network of any length is named as such', async () => {
    const file = join(folder, 'long.net.xml');
    writeFileSync(file, `<net>${' '.repeat(CONFIG_BYTES_MAX)}</net>`);
    await expect(readScenario(file)).rejects.toThrow('it is a network; name the scenario');
  });

  test('with a configuration that is far too long is not read', async () => {
    const file = scenario(' '.repeat(CONFIG_BYTES_MAX));
    await expect(readScenario(file)).rejects.toThrow(/no configuration is longer than/);
  });
});

describe('additional files', () => {
  const program = (light: string) =>
    `<tlLogic id="${light}" programID="mine"><phase duration="9" state="G"/></tlLogic>`;

  test('have the programs of those that they include, in their place', async () => {
    mkdirSync(join(folder, 'below'));
    const included = `<additional>${program('b')}<include href="c.xml"/></additional>`;
    writeFileSync(join(folder, 'below', 'b.xml'), included);
    writeFileSync(join(folder, 'below', 'c.xml'), `<additional>${program('c')}</additional>`);
    const text = `${program('a')}<include href="below/b.xml"/>${program('d')}`;
    const { roads } = await readScenario(scenario(additional(text)));
    const lights = roads.programs.filter(({ id }) => id === 'mine').map(({ light }) => light);
    expect(lights).toEqual(['a', 'b', 'c', 'd']);
  });

  test('that include each other are rejected', async () => {
    const file = scenario(additional('<include href="more.xml"/>'));
    await expect(readScenario(file)).rejects.toThrow('more.xml: line 1: files include each other');
  });

  test('may have shapes of any real length', async () => {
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
  ['across two pieces', ' '.repeat(65_530), ''],
  ['with a character reference', '', '&#46;'],
])('a file that a vehicle names is found in long route files: %s', async (_, before, dot) => {
  const key = `device.ssm${dot || '.'}file`;
  const text = `<routes>${before}<vehicle><param key="${key}" value="../a"/></vehicle></routes>`;
  writeFileSync(join(folder, 'cars.xml'), text);
  const file = scenario('<route-files value="cars.xml"/>');
  await expect(readScenario(file)).rejects.toThrow('cars.xml: line 1: <param> names ../a');
});

describe('a compressed network', () => {
  const read = async (file: string, charactersMax?: number) => {
    let length = 0;
    for await (const piece of networkText(file, charactersMax)) length += piece.length;
    return length;
  };

  test('is decompressed no further than a network can be long', async () => {
    const file = join(folder, 'bomb.net.xml.gz');
    writeFileSync(file, gzipSync(Buffer.alloc(20_000_000, 0x20)));
    expect(await read(file)).toBe(20_000_000);
    await expect(read(file, 1_000_000)).rejects.toThrow(
      'it has more than 1000000 characters, and is read no further',
    );
  });

  test('that is cut off or not compressed at all is reported, and does not hang', async () => {
    const file = join(folder, 'cut.net.xml.gz');
    writeFileSync(file, gzipSync('<net></net>').subarray(0, 20));
    await expect(read(file)).rejects.toThrow('unexpected end of file');
    await expect(read(join(folder, 'none.gz'))).rejects.toThrow('ENOENT');
  });
});

/** SUMO 1.15 reads all of these. */
describe('the text of a network is the same', () => {
  const text = (encoding: string) =>
    `<?xml version="1.0" encoding="${encoding}"?>\n<net><junction id="Süd"/></net>\n`;
  const utf16 = (of: string) => Buffer.from(of, 'utf16le');
  const latin1 = (of: string) => Buffer.from(of, 'latin1');

  test.each([
    ['in UTF-8 with a byte order mark', 'UTF-8', Buffer.from(`\ufeff${text('UTF-8')}`)],
    ['in the code page that it declares', 'ISO-8859-1', latin1(text('ISO-8859-1'))],
    ['in UTF-16', 'UTF-16', utf16(`\ufeff${text('UTF-16')}`)],
    ['in UTF-16 with the other byte order', 'UTF-16', utf16(`\ufeff${text('UTF-16')}`).swap16()],
    ['compressed, whatever its name is', 'UTF-8', gzipSync(text('UTF-8'))],
    ['compressed, in a declared code page', 'ISO-8859-1', gzipSync(latin1(text('ISO-8859-1')))],
    ['compressed by zlib', 'UTF-8', deflateSync(text('UTF-8'))],
  ])('%s', async (_, encoding, bytes) => {
    for (const name of ['town.net.xml', 'town.net.xml.gz']) {
      const file = join(folder, name);
      writeFileSync(file, bytes);
      let read = '';
      for await (const piece of networkText(file)) read += piece;
      expect(read).toBe(text(encoding));
    }
  });

  test('and a code page that is not declared is named', async () => {
    writeFileSync(join(folder, 'town.net.xml'), latin1(text('UTF-8')));
    await expect(readScenario(scenario())).rejects.toThrow(
      'town.net.xml: it is not saved as UTF-8, but in another code page; in Windows-1252, line 2 has “ü” there',
    );
  });
});
