/**
 * Tests every kind of reader on pipes. The bytes that an endless pipe delivers are counted, so the
 * tests do not depend on the speed of the machine.
 */
import { execFileSync, spawn } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer, text } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { openDetectorFile } from '../../../formats/event-log/files/detector-file.ts';
import { createLogOpener } from '../../../formats/event-log/files/log-file.ts';
import { readEventLogs } from '../../../formats/event-log/files/read-event-logs.ts';
import { importSumo } from '../../../formats/sumo/import/import-sumo.ts';
import { streamNetworkText } from '../../../formats/sumo/io/files.ts';
import { readScenario } from '../../../formats/sumo/scenario.ts';
import { isUtdfFile } from '../../../formats/synchro/import/import-synchro.ts';
import { readUtdfChunks, readUtdfText } from '../../../formats/synchro/utdf/utdf-text.ts';
import { MEGABYTE } from '../../../protocol/file-limits.ts';
import { parseFile } from '../../../runtime/district/files/district-file.ts';
import { readInputFile } from '../../../runtime/files/file-content.ts';
import { PIPE_MEMORY_BYTES_MAX } from '../../../runtime/files/pipe-copy.ts';
import { temporaryFolder } from '../../cabinet/quick-district.ts';

const HEADER = 'TimeStamp,DeviceId,EventId,Parameter\n';
const ROW = '2026-05-12 08:00:00.1,12,82,5\n';

/** Writes a file to a pipe, once or until the reader closes it, and prints the number of bytes. */
const WRITER = `
  const [file, pipe, times] = process.argv.slice(1);
  const [content, fd] = [fs.readFileSync(file), fs.openSync(pipe, 'w')];
  let length = 0;
  try {
    for (let k = 0; k < Number(times); k += 1) length += fs.writeSync(fd, content);
  } catch {}
  console.log(String(length));`;

const createPipe = (content: string | Uint8Array, times = 1) => {
  const folder = temporaryFolder();
  const [file, path] = [join(folder, 'content'), join(folder, 'pipe')];
  writeFileSync(file, content);
  execFileSync('mkfifo', [path]);
  const writer = spawn(process.execPath, ['-e', WRITER, file, path, `${times}`]);
  onTestFinished(() => void writer.kill());
  return { path, writtenBytes: text(writer.stdout).then(Number) };
};

const fill = (item: string) => item.repeat(MEGABYTE / item.length);

const readLog = (path: string, onWarning?: (message: string) => void) =>
  Readable.from(readEventLogs([path], { onWarning })).toArray();

/** Each reader parses nothing before it has the whole pipe, so the first chunk stands for all. */
const READERS = {
  city: (path: string) => parseFile(path, 'city'),
  district: (path: string) => parseFile(path, 'district'),
  certificate: readInputFile,
  network: (path: string) => streamNetworkText(path)[Symbol.asyncIterator]().next(),
  counts: readUtdfChunks,
  log: readLog,
  detectors: (path: string) => openDetectorFile(path, {}),
};

describe('pipes', { tags: 'posix' }, () => {
  test.each([
    ['city', '\0', 512],
    ['district', '\n', 64],
    ['certificate', 'y\n', 4],
    ['network', '<edge id="a"/>\n', 512],
    ['counts', '5/12/2026,0800,1,14,33,9,12,21,9,11,100,12,10,87,9\n', 128],
    ['log', ROW, 512],
    ['detectors', '\n', 32],
  ] as const)(
    'an endless %s of %j is refused after %i MB, in little memory',
    async (kind, item, megabytes) => {
      const { path, writtenBytes } = createPipe(fill(item), Infinity);
      const peakKb = process.resourceUsage().maxRSS;
      await expect(async () => READERS[kind](path)).rejects.toThrow(`${megabytes} MB`);
      expect(await writtenBytes).toBeLessThan((megabytes + 1) * MEGABYTE);
      expect(process.resourceUsage().maxRSS - peakKb).toBeLessThan(200 * 1024);
    },
  );

  test.each(['network', 'counts', 'log', 'detectors'] as const)(
    'an endless %s in gzip is refused by its expansion',
    async (kind) => {
      const { path, writtenBytes } = createPipe(gzipSync(fill('\n')), Infinity);
      await expect(READERS[kind](path)).rejects.toThrow('expands to more than 250 times');
      expect(await writtenBytes).toBeLessThan(2 * MEGABYTE);
    },
  );

  test('the size limit applies after decompression', async () => {
    const rows = Array.from({ length: 100_000 }, (_, k) => `${k},2,Presence,3\n`).join('');
    const { path, writtenBytes } = createPipe(gzipSync(rows), Infinity);
    await expect(READERS.detectors(path)).rejects.toThrow('limit of 32 MB for a pipe');
    expect(await writtenBytes).toBeLessThan(8 * MEGABYTE);
  });

  test('a Synchro file is read from a pipe, also in gzip', async () => {
    const utdf = readFileSync('examples/corridor/UTDF.csv', 'utf8');
    expect(await readUtdfText(createPipe(utdf).path)).toBe(utdf);
    expect(await readUtdfText(createPipe(gzipSync(utdf)).path)).toBe(utdf);
  });

  test('a truncated log in gzip is read with a warning', async () => {
    const { path } = createPipe(gzipSync(HEADER + ROW).subarray(0, -8));
    const onWarning = vi.fn();
    expect(await readLog(path, onWarning)).toHaveLength(1);
    expect(onWarning).toHaveBeenCalledWith(expect.stringContaining('is truncated'));
  });

  test('a pipe that is copied to disk can be sliced, and streamed repeatedly', async () => {
    const content = Buffer.alloc(34_000_001, 'abcdefg');
    const open = await createLogOpener(createPipe(content).path);
    const source = await open(() => {});
    expect(Buffer.from(await source.slice(content.length - 9))).toEqual(content.subarray(-9));
    for (let pass = 0; pass < 2; pass += 1)
      expect((await buffer(source.stream())).equals(content)).toBe(true);
  });

  test('a JSON file that is copied to disk is read whole', () => {
    const { path } = createPipe(`[1,${' '.repeat(PIPE_MEMORY_BYTES_MAX)}2]`);
    expect(parseFile(path, 'status').value).toEqual([1, 2]);
  });

  test('only a large pipe needs the temporary directory', () => {
    const [small, large] = [createPipe('[1]'), createPipe(fill(' '), Infinity)];
    vi.stubEnv('TMPDIR', join(temporaryFolder(), 'missing'));
    onTestFinished(() => void vi.unstubAllEnvs());
    expect(parseFile(small.path, 'status').value).toEqual([1]);
    expect(() => parseFile(large.path, 'status')).toThrow(/cannot be copied to .*missing/);
  });

  test.each<[string, (path: string) => Promise<unknown>]>([
    ['the detection of a Synchro file', isUtdfFile],
    ['the import of a network', importSumo],
    ['the reader of a scenario', readScenario],
  ])('%s says that it cannot read a pipe', async (_, read) => {
    await expect(read(createPipe('<net/>').path)).rejects.toThrow('cannot be a pipe');
  });
});

test.each([9, 65])('a log in gzip that expands to %i MB of one row is refused', async (count) => {
  const file = join(temporaryFolder(), 'log.csv.gz');
  writeFileSync(file, gzipSync(HEADER + fill(ROW).repeat(count)));
  await expect(readLog(file)).rejects.toThrow(`${file}: the file expands to more than 250 times`);
});
