/** Runs `.ci/run` with stand-ins for npm, Git and Vitest. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { describe, expect, onTestFinished, test } from 'vitest';
import { removeFolder } from '../remove-folder.ts';
import { ROOT } from '../source-text.ts';

const QUICK = 'test/machines/cluster/consensus/a.test.ts';
const NETWORK = 'test/network/a.ci.test.ts';
const ALONE = 'test/alone/a.ci.test.ts';
const SIZED = 'test/a.ci.test.ts';
const ROTATED = ['test/e2e/x.ci.test.ts', 'test/e2e/y.ci.test.ts', 'test/e2e/z.ci.test.ts'];
const PROJECTS = {
  'node:shared': [QUICK, SIZED],
  'node:isolated': ['test/simulation/reference/a.ci.test.ts'],
  'system:busy': ['test/programs/a.ci.test.ts'],
  'system:waiting': [NETWORK, 'test/e2e/a.ci.test.ts', ...ROTATED],
  'system:serial': ['test/visualizer/browser/a.ci.test.ts', ALONE],
};
const FILES = Object.values(PROJECTS).flat();
const LISTING = Object.entries(PROJECTS).flatMap(([name, files]) =>
  files.map((file) => `${name}=${file}`),
);

/** Like Vitest, it handles SIGINT, and then exits with a code. */
const VITEST = `if [ "$1" = list ]; then
  if [ $# -eq 2 ]; then set -- test/; fi
  for row in ${LISTING.join(' ')}; do
    for filter; do case $row in $filter=* | *=*$filter*) echo "\${row#*=}" && break ;; esac; done
  done
  exit
fi
trap 'exit 130' INT
status=0
for file; do
  if [[ $file != test/* ]]; then continue; fi
  run="$file\${TEST_SIZE:+ $TEST_SIZE}\${XSTATE:+ $XSTATE}"
  echo "$run" >>started
  echo "$file uses $TMPDIR"
  result=passed
  case $run in
    "$INTERRUPTED") kill -INT 0 ;;
    "$SLOW") exec sleep 600 ;;
    "$FAILING") result=FAILED status=1 ;;
  esac
  echo "$file $result" >>"$GREENWAVE_TEST_RESULTS"
done
exit $status`;

const PROGRAMS = {
  vitest: VITEST,
  npm: `if [ "$1" = test ]; then exec vitest run ${QUICK}; fi; [ "\${2:-$1}" != "$FAILING" ]`,
  git: `if [ "$1" = grep ]; then echo ${SIZED}; else echo "$COMMIT"; fi`,
  node: '',
  chrt: '',
};

/** Returns a function that runs the script in a checkout of its own. */
const createCheckout = () => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-ci-'));
  onTestFinished(() => removeFolder(folder));
  const write = (path: string, content: string) => {
    mkdirSync(join(folder, path, '..'), { recursive: true });
    writeFileSync(join(folder, path), content, { mode: 0o755 });
  };
  cpSync(join(ROOT, '.ci/run'), join(folder, '.ci/run'));
  write('.ci/install.sh', 'install_programs() { :; }; install_container() { :; }');
  write('.ci/rotated', `${ROTATED.join('\n')}\n`);
  for (const [name, code] of Object.entries(PROGRAMS))
    write(`node_modules/.bin/${name}`, `#!/bin/bash\n${code}\n`);
  return async (args: string[], env = {}) => {
    write('started', '');
    // The interruption reaches only the process group of this child.
    const child = spawn(join(folder, '.ci/run'), args, {
      detached: true,
      env: { PATH: process.env['PATH'], COMMIT: 'a', ...env },
    });
    const [output, [code]] = await Promise.all([text(child.stdout), once(child, 'close')]);
    const started = readFileSync(join(folder, 'started'), 'utf8').split('\n').slice(0, -1);
    return { code, output, started };
  };
};

describe('.ci/run', { tags: ['linux'] }, () => {
  test('runs every file once, and then one rotated file and the full sizes', async () => {
    const { code, started } = await createCheckout()([]);
    const [rotated, ...full] = started.filter((run) => run.endsWith(' full'));
    expect(ROTATED.map((file) => `${file} full`)).toContain(rotated);
    expect(full).toEqual([`${SIZED} full`]);
    expect(started.filter((run) => !run.includes(' ')).sort()).toEqual(
      FILES.filter((file) => !ROTATED.includes(file)).sort(),
    );
    expect([code, started.at(-1)]).toEqual([0, ALONE]);
  });

  test('runs every file at full size if TEST_SIZE says so', async () => {
    const { code, started } = await createCheckout()([], { TEST_SIZE: 'full' });
    const expected = [...FILES.map((file) => `${file} full`), `${QUICK} full oldest`];
    expect([code, started.sort()]).toEqual([0, expected.sort()]);
  });

  test('lets the commit choose the rotated file', async () => {
    const runCi = createCheckout();
    const chosen: unknown[] = [];
    for (const commit of 'abcdefghijkla')
      chosen.push((await runCi(['rotation'], { COMMIT: commit })).started[0]);
    expect(new Set(chosen).size).toBe(ROTATED.length);
    expect(chosen.at(-1)).toBe(chosen[0]);
  });

  test('stops a full size when the time is up, which is no failure', async () => {
    const env = { SLOW: `${SIZED} full`, ROTATION_S: '10' };
    expect(await createCheckout()(['rotation'], env)).toMatchObject({
      code: 0,
      output: expect.stringContaining(`Stopped ${SIZED}`),
    });
  });

  test.each([QUICK, `${QUICK} oldest`, NETWORK, `${SIZED} full`])(
    'fails if %s fails, and --failed repeats only that',
    async (failing) => {
      const runCi = createCheckout();
      expect((await runCi([], { FAILING: failing })).code).toBe(1);
      expect(await runCi(['--failed'])).toMatchObject({ code: 0, started: [failing] });
      expect(await runCi(['--failed'])).toMatchObject({ code: 0, started: [] });
    },
  );

  test('checks the source again with --failed', async () => {
    const { code, output } = await createCheckout()(['--failed'], { FAILING: 'check:source' });
    expect(output).toMatch(/source +FAILED/);
    expect(code).toBe(1);
  });

  test('gives only the quick tests a temporary directory with a space and a tilde', async () => {
    const { output } = await createCheckout()(['quick', 'alone']);
    expect(output).toMatch(/consensus.* uses .*\/my temp~1$/m);
    expect(output).toMatch(/alone.* uses (?!.*\/my temp~1$)/m);
  });

  test('starts no stage after Ctrl-C', async () => {
    expect(await createCheckout()(['network', 'alone'], { INTERRUPTED: NETWORK })).toMatchObject({
      code: 130,
      started: [NETWORK],
    });
  });
});
