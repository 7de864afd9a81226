/**
 * A process whose output is not being read keeps running with bounded memory, and later reports how
 * many lines it dropped.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { afterEach, expect, test } from 'vitest';

const host = new URL('../../runtime/io/live-output.ts', import.meta.url).href;

/**
 * A program that prints 40 MB, as much as 100 busy nodes produce in minutes, and reports the
 * longest interval between its timer ticks on stderr.
 */
const program = `
  const { liveJsonPrinter } = await import(${JSON.stringify(host)});
  const print = liveJsonPrinter();
  let lines = 0;
  let [last, worstMs] = [performance.now(), 0];
  const beat = setInterval(() => {
    const now = performance.now();
    worstMs = Math.max(worstMs, now - last);
    last = now;
    for (let k = 0; k < 400; k += 1) {
      lines += 1;
      print({ t: lines, node: 'n1', kind: 'error', message: 'x'.repeat(1000) });
    }
    if (lines < 40_000) return;
    clearInterval(beat);
    const mb = process.stdout.writableLength / 1e6;
    process.stderr.write(JSON.stringify({ lines, worstMs, mb }) + '\\n');
    process.on('SIGUSR2', () => {
      lines += 1;
      print({ t: lines, node: 'n1', kind: 'error', message: 'last' });
    });
    setInterval(() => {}, 1000);
  }, 5);
`;

let child: ChildProcess | undefined;
afterEach(() => child?.kill('SIGKILL'));

test('unread output is bounded and delays no timer, and the number of dropped lines is reported when reading resumes', async () => {
  const flags = ['--input-type=module', '-e', program];
  child = spawn(process.execPath, flags, { stdio: ['ignore', 'pipe', 'pipe'] });
  const { stdout, stderr } = child;
  if (!stdout || !stderr) throw new Error('the child process has no pipes');
  const [report] = await once(createInterface({ input: stderr }), 'line');
  const { lines, worstMs, mb } = JSON.parse(String(report));
  expect(lines).toBe(40_000);
  expect(mb).toBeLessThan(5);
  // The limit is generous: a blocked process would stall forever, whereas a busy host only causes
  // delays.
  expect(worstMs).toBeLessThan(2_000);
  const received: { t: number; message: string }[] = [];
  const reader = createInterface({ input: stdout });
  reader.on('line', (text) => received.push(JSON.parse(text)));
  await expect.poll(() => received.length, { timeout: 20_000 }).toBeGreaterThan(3_000);
  await expect
    .poll(
      () => {
        child?.kill('SIGUSR2');
        return received.at(-1)?.message;
      },
      { timeout: 20_000 },
    )
    .toBe('last');
  const missing = received.find(({ message }) => message.includes('were dropped'));
  // The dropped lines may include the first few that the process printed in response to SIGUSR2.
  const printed = received.at(-1)?.t ?? 0;
  expect(missing?.message).toBe(
    `${printed - (received.length - 1)} lines of this journal were dropped: the reader was too slow`,
  );
});
