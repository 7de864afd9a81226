/** Runs the scripts in `.ci`, with stand-ins for npm and Vitest. Each project has one test file. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { describe, expect, onTestFinished, test } from 'vitest';
import { removeFolder } from '../remove-folder.ts';
import { ROOT } from '../source-text.ts';

const FILES = [
  'quick:virtual',
  ...'programs network virtual upgrade sockets processes browser alone'
    .split(' ')
    .map((need) => `ci:${need}`),
];

/** Like Vitest, it handles SIGINT, and then exits with a code. */
const VITEST = `if [ "$1" = list ]; then
  for file in ${FILES.join(' ')}; do
    for pattern; do case $file in $pattern) echo "$file" ;; esac; done
  done
  exit
fi
trap 'exit 130' INT
echo "$2" >>started
echo "$2 uses $TMPDIR"
if [ "$2" = "$INTERRUPTED" ]; then kill -INT 0; fi
echo "$2 passed" >>"$GREENWAVE_TEST_RESULTS"`;

/** A file that `results` omits has passed before, and one with an empty result has not run. */
const runCi = async (args: string[], results: Record<string, string>, env = {}) => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-ci-'));
  onTestFinished(() => removeFolder(folder));
  const write = (path: string, content: string) => {
    mkdirSync(join(folder, path, '..'), { recursive: true });
    writeFileSync(join(folder, path), content, { mode: 0o755 });
  };
  for (const file of ['.ci/run', '.ci/stages.sh']) cpSync(join(ROOT, file), join(folder, file));
  const programs = { vitest: VITEST, npm: '[ "$2" != "$FAILING_SCRIPT" ]', chrt: '' };
  for (const [name, code] of Object.entries(programs))
    write(`node_modules/.bin/${name}`, `#!/bin/bash\n${code}\n`);
  const recorded = FILES.filter((file) => results[file] !== '');
  write(
    '.ci/results/run.tsv',
    recorded.map((file) => `${file}\t${results[file] ?? 'passed'}\n`).join(''),
  );
  write('started', '');
  // The interruption reaches only the process group of this child.
  const child = spawn(join(folder, '.ci/run'), args, {
    detached: true,
    env: { ...process.env, ...env },
  });
  const [output, [code]] = await Promise.all([text(child.stdout), once(child, 'close')]);
  const started = readFileSync(join(folder, 'started'), 'utf8').split('\n').slice(0, -1);
  return { code, output, started };
};

describe('.ci/run', { tags: ['linux'] }, () => {
  const results = { 'ci:network': 'FAILED', 'ci:browser': 'skipped', 'ci:alone': '' };

  test('--resume runs the files that have failed, were skipped or have not run', async () => {
    expect(await runCi(['--resume'], results)).toMatchObject({
      code: 0,
      started: Object.keys(results),
    });
  });

  test.each([
    ['--failed', 1],
    ['network --failed', 0],
  ])('%s counts the files that have not run, and exits with %i', async (args, code) => {
    expect(await runCi(args.split(' '), results)).toEqual({
      code,
      started: ['ci:network'],
      output: expect.stringContaining('have not run: 1.'),
    });
  });

  test('a repeated run checks the source', async () => {
    const { code, output } = await runCi(['--failed'], {}, { FAILING_SCRIPT: 'check:source' });
    expect(output).toMatch(/source +FAILED/);
    expect(code).toBe(1);
  });

  test('only the quick tier gets a temporary directory with a space and a tilde', async () => {
    const { output } = await runCi(['--resume'], { 'quick:virtual': '', 'ci:alone': '' });
    expect(output).toMatch(/^quick:virtual uses .*\/my temp~1$/m);
    expect(output).toMatch(/^ci:alone uses (?!.*\/my temp~1$)/m);
  });

  test('no stage starts after Ctrl-C', async () => {
    expect(await runCi(['network', 'alone'], {}, { INTERRUPTED: 'ci:network' })).toMatchObject({
      code: 130,
      started: ['ci:network'],
    });
  });
});
