/**
 * A controller process that is slow, wrong or dead costs bounded time and memory, and is ended.
 *
 * @module-tag posix
 */
import { mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ControllerProcess } from '../../../studies/external-controller/controller-process.ts';
import type { ControllerLayout } from '../../../studies/external-controller/controller-protocol.ts';
import { removeFolder } from '../../remove-folder.ts';

const LAYOUT: ControllerLayout = {
  type: 'layout',
  version: 1,
  seed: 1,
  intersections: [],
  links: [],
};
const LONG_MS = 20_000;
/** Shell code that answers step `$n`. */
const ANSWER = 'echo "{\\"step\\": $n, \\"stages\\": {}}"';
const eachStep = (code: string) =>
  `read layout; n=0; while read line; do n=$((n+1)); ${code}; done`;

const start = (command: string, timeoutMs = LONG_MS) => {
  const controller = new ControllerProcess(command, LAYOUT, timeoutMs);
  onTestFinished(() => controller.close());
  let step = 0;
  const ask = async () => {
    step += 1;
    const answer = await controller.ask({ type: 'step', step, timeS: step, intersections: {} });
    return 'reason' in answer ? `${answer.reason}: ${answer.message}` : 'answered';
  };
  return { controller, ask };
};

test.each([
  ['text', 'echo hello', 'invalid: wrote "hello", which is not a JSON object'],
  ['text before its answer', `echo hello; ${ANSWER}`, 'invalid: wrote "hello"'],
  ['another step', 'echo \'{"step": 9}\'', 'invalid: did not repeat "step": 2'],
  ['a line of 3 MB', 'head -c 3000000 /dev/zero; echo', 'invalid: wrote a line of over'],
])('a controller that once writes %s fails and then resumes', async (_, code, failure) => {
  const { ask } = start(eachStep(`if [ $n = 2 ]; then ${code}; else ${ANSWER}; fi`));
  expect(await ask()).toBe('answered');
  expect(await ask()).toContain(failure);
  await vi.waitFor(async () => expect(await ask()).toBe('answered'), { timeout: LONG_MS });
});

test('a controller that is silent for many steps is not awaited, and resumes', async () => {
  const { ask } = start(eachStep(`if [ $n = 1 ] || [ $n -gt 100 ]; then ${ANSWER}; fi`), 300);
  expect(await ask()).toBe('answered');
  const startMs = performance.now();
  for (let step = 2; step <= 100; step += 1) expect(await ask()).toContain('late');
  expect(performance.now() - startMs).toBeLessThan(50 * 300);
  await vi.waitFor(async () => expect(await ask()).toBe('answered'), { timeout: LONG_MS });
});

test.each([
  ['exit 3', 'exited: exited with code 3'],
  ['kill -s TERM $$', 'exited: was terminated by SIGTERM'],
])('the end of the controller `%s` is reported at every step', async (command, failure) => {
  const { ask } = start(command);
  expect([await ask(), await ask()]).toEqual([failure, failure]);
});

/** A process that has ended may remain as a zombie if nothing reaps orphans. */
const isRunning = (pid: string): boolean => {
  try {
    return !/\) Z /.test(readFileSync(`/proc/${pid}/stat`, 'utf8'));
  } catch {
    return false;
  }
};

/** Returns a command that ignores signals and its input, and starts a child. */
const createStubbornCommand = () => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-controller-'));
  onTestFinished(() => removeFolder(folder));
  const file = join(folder, 'pids');
  return {
    command: `trap '' TERM HUP; sleep 60 & echo $$ $! > '${file}'; wait`,
    readPids: () =>
      vi.waitFor(
        () => {
          const pids = readFileSync(file, 'utf8').trim().split(' ');
          expect(pids.filter(isRunning)).toHaveLength(2);
          return pids;
        },
        { timeout: LONG_MS },
      ),
  };
};

const expectEnded = (pids: readonly string[]) =>
  vi.waitFor(() => expect(pids.filter(isRunning)).toEqual([]), { timeout: LONG_MS });

test('closing ends a controller that hangs, and its children', {
  tags: 'linux',
}, async () => {
  const { command, readPids } = createStubbornCommand();
  const { controller } = start(command);
  const pids = await readPids();
  await controller.close();
  await expectEnded(pids);
});
