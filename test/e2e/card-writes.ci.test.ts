/** Checks with strace what a cabinet at rest writes to its SD card, which wears with every write. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { installCabinets } from '../../tools/bench/cabinet/installed-cabinets.ts';
import { acceptAllTimes } from '../cabinet/accepted-times.ts';
import { isSkipped } from '../network/prerequisites.ts';
import { relaxedCrossroads } from './crossroads.ts';
import { discoveryPort } from './processes.ts';

const TRACE_MS = 15_000;
/** Matches the system calls that change a file or a directory. */
const CHANGE =
  /\b(p?writev?\d*|f(data)?sync|f?truncate|fallocate|(rename|unlink|link|symlink|mkdir|mknod|utimens|f?chmod|f?chown)(at2?)?|rmdir)\(|O_CREAT|O_TRUNC/;

const missing =
  spawnSync('strace', ['true']).status === 0 ? [] : ['strace (apt-get install strace)'];

/** Returns the system calls that processes and their children make for a while. */
const trace = async (pids: readonly unknown[]): Promise<string[]> => {
  const children = pids.flatMap(
    (pid) => readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').match(/\d+/g) ?? [],
  );
  const targets = [...pids, ...children].map((pid) => `--attach=${pid}`);
  const strace = spawn('strace', ['-f', '-y', '-e', 'trace=%file,%desc', ...targets]);
  const output = strace.stderr.toArray();
  await sleep(TRACE_MS);
  strace.kill('SIGINT');
  await once(strace, 'close');
  return Buffer.concat(await output)
    .toString()
    .split('\n');
};

test.skipIf(isSkipped('the writes of a cabinet', missing))(
  'a cabinet with no shared intersection, timed order or new log entry writes only its event log',
  { tags: 'linux' },
  async () => {
    const cabinets = installCabinets({
      ...acceptAllTimes(relaxedCrossroads(2, discoveryPort(0), 'card')),
      expect: 2,
    });
    onTestFinished(
      async () => void (await Promise.all(cabinets.map((cabinet) => cabinet.remove()))),
    );
    for (const cabinet of cabinets)
      for (const service of ['lamps', 'node'] as const) cabinet.start(service);
    const listChangedFiles = async () => {
      const calls = await trace(
        cabinets.flatMap(({ processes }) => [...processes.values()].map(({ pid }) => pid)),
      );
      const changes = calls.filter((call) => CHANGE.test(call) && !/ = -1 E/.test(call));
      // The services' output is omitted, because on a busy host it reports late messages.
      return cabinets.map(({ card }) => {
        const paths = changes.flatMap(
          (call) => RegExp(`${card}(?!/var/log)([^>"]*)`).exec(call)?.[1] ?? [],
        );
        return [...new Set(paths.map((path) => path.replace(/(event-log\/).+/, '$1')))];
      });
    };
    // A cabinet writes its store until the district has formed and has adopted a plan.
    for (const cabinet of cabinets)
      await expect
        .poll(() => readFileSync(cabinet.outputOf('node'), 'utf8'), { timeout: 120_000 })
        .toContain('enrolment.enrolled');
    await expect
      .poll(listChangedFiles, { timeout: 8 * TRACE_MS })
      .toEqual(cabinets.map(() => ['/var/lib/greenwave/event-log/']));
  },
);
