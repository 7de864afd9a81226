/** Runs the commands of docs/start/first-crossing.md in one shell, with files in place of the pins. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { temporaryFolder } from '../../cabinet/quick-district.ts';
import { blocksOf } from '../../docs/blocks.ts';
import { PROGRAM } from '../../program.ts';
import { ROOT } from '../../source-text.ts';
import { discoveryPort } from '../processes.ts';

const PINS = { roadGreen: 22, roadRed: 17, walkGreen: 24, walkRed: 23, watchdog: 25, button: 5 };
const WAIT = { timeout: 45_000, interval: 50 };

/** Starts a shell. `run` resolves with the output of a script, and rejects if it fails. */
const startShell = (folder: string) => {
  const bin = join(folder, 'bin');
  mkdirSync(bin);
  const program = `exec '${process.execPath}' '${PROGRAM}' "$@"`;
  writeFileSync(join(bin, 'greenwave'), `#!/bin/sh\n${program}\n`, { mode: 0o755 });
  // The test must not change the users or the services of this host.
  for (const name of ['useradd', 'chown', 'systemctl'])
    writeFileSync(join(bin, name), '#!/bin/sh\n', { mode: 0o755 });
  const path = `${bin}:${process.env['PATH']}`;
  const env = { ...process.env, PATH: path, TMPDIR: folder, XDG_STATE_HOME: folder };
  const shell = spawn('sh', ['-e'], { cwd: folder, env, detached: true });
  let output = '';
  for (const stream of [shell.stdout, shell.stderr]) stream.on('data', (text) => (output += text));
  onTestFinished(() => {
    try {
      if (shell.pid) process.kill(-shell.pid, 'SIGKILL');
    } catch {
      // The shell's process group has already ended.
    }
  });
  const exited = once(shell, 'exit');
  return async (script = '') => {
    output = '';
    shell.stdin.write(`${script}\necho '<done>'\n`);
    await Promise.race([vi.waitFor(() => expect(output).toContain('<done>'), WAIT), exited]);
    expect(shell.exitCode, `${script}\n${output}`).toBeNull();
    return output;
  };
};

test('the tutorial leads to a crossing that serves its button, also after a reboot', {
  timeout: 240_000,
}, async () => {
  const folder = temporaryFolder();
  const gpio = join(folder, 'gpio');
  let base = 0;
  const valueFile = (line: number) => join(gpio, `gpio${base + line}`, 'value');
  /** Creates the chips of a Raspberry Pi 5, whose first chip is not that of the header. */
  const createPins = (headerBase: number) => {
    base = headerBase;
    rmSync(gpio, { recursive: true, force: true });
    for (const [first, label] of Object.entries({ 512: 'gpio-brcmstb', [base]: 'pinctrl-rp1' })) {
      mkdirSync(join(gpio, `gpiochip${first}`), { recursive: true });
      writeFileSync(join(gpio, `gpiochip${first}/base`), `${first}\n`);
      writeFileSync(join(gpio, `gpiochip${first}/label`), `${label}\n`);
    }
    for (const line of [27, ...Object.values(PINS)]) {
      mkdirSync(join(valueFile(line), '..'));
      writeFileSync(valueFile(line), line === PINS.button ? '1\n' : '0\n');
    }
  };
  createPins(569);
  const relocate = (text: string) =>
    text.replaceAll(/(?<=^|[ :=])\/(etc|var|run)\//g, `${folder}$&`);
  const isLit = (line: number) => readFileSync(valueFile(line), 'utf8') === '1\n';
  const run = startShell(folder);
  const blocks = blocksOf('docs/start/first-crossing.md', 'sh').map((block) =>
    relocate(block)
      .replace('/opt/greenwave', ROOT)
      .replaceAll('/sys/class/gpio', gpio)
      .replace('--hold 2', '--hold 0.01'),
  );
  const [
    describe,
    review,
    pins,
    lampTest = '',
    wiring,
    keys,
    start,
    eventLog,
    stop,
    install,
    status = '',
  ] = blocks;
  expect(blocks).toHaveLength(11);

  await run(describe);
  // Keeps this district apart from those of other tests.
  await run(
    `sed -i 's/"intersections":/"discovery": {"port": ${discoveryPort(3)}}, &/' crossing.json`,
  );
  expect(await run(`${lampTest.trim()} 2>&1 || echo "exit $?"`)).toMatch(/unreviewed.*exit 2/s);
  // The review shortens the greens, to save time.
  await run(`sed -i -E 's/("m(in|ax)GreenS"): [0-9.]+/\\1: 4/g' crossing.json`);
  await run(review);
  await run(pins);
  expect(await run(lampTest)).toContain('x1: every output read back as commanded');
  expect(await run(wiring)).toContain('x1: 1 channel');
  await run(keys);
  await run(start);

  await vi.waitFor(() => expect(isLit(PINS.walkGreen)).toBe(true), WAIT);
  await vi.waitFor(() => expect(isLit(PINS.roadGreen)).toBe(true), WAIT);
  expect(Date.now() - statSync(valueFile(PINS.watchdog)).mtimeMs).toBeLessThan(1000);
  writeFileSync(valueFile(PINS.button), '0\n');
  const readInputs = () => readFileSync(join(folder, 'inputs.log'), 'utf8');
  await vi.waitFor(() => expect(readInputs()).toContain('button walk: on'), WAIT);
  await sleep(200);
  writeFileSync(valueFile(PINS.button), '1\n');
  await vi.waitFor(() => expect(isLit(PINS.walkGreen)).toBe(true), WAIT);
  expect([PINS.roadGreen, PINS.roadRed].map(isLit)).toEqual([false, true]);

  await sleep(2500);
  const codes = (await run(eventLog)).split('\n').map((line) => line.split(',')[2]);
  const afterFirstWalk = codes.slice(codes.indexOf('21') + 1);
  expect(afterFirstWalk.filter((code) => ['90', '89', '21'].includes(code ?? ''))).toEqual([
    '90',
    '89',
    '21',
  ]);
  await run('kill -9 $NODE; NODE=');
  for (const pin of [PINS.roadGreen, PINS.walkGreen])
    await vi.waitFor(() => expect(isLit(pin)).toBe(true), WAIT);
  expect(await run('cat lamps.log')).toContain('playing the fallback cycle');
  await vi.waitFor(async () => expect(await run(eventLog)).toContain(',200,253'), WAIT);
  await run(stop);
  expect([PINS.roadRed, PINS.walkRed, PINS.walkGreen].map(isLit)).toEqual([true, true, false]);

  await run(`mkdir -p etc/systemd/system\n${install}`);
  const readSetting = (name: string, key = 'ExecStart') => {
    const unit = readFileSync(
      join(folder, `etc/systemd/system/greenwave-${name}@.service`),
      'utf8',
    );
    return relocate(new RegExp(`^${key}=(.*)`, 'm').exec(unit)?.[1] ?? '').replaceAll('%i', 'x1');
  };
  // A reboot into a kernel that numbers the pins differently. The pins and the inputs start late.
  createPins(571);
  // The services run as another user, who does not share the state directory of the trial.
  await run(`export XDG_STATE_HOME=${relocate('/var/lib')}/greenwave/.local/state`);
  await run(`${readSetting('lamps')} > rebooted.log 2>&1 &`);
  await vi.waitFor(async () => expect(await run('cat rebooted.log')).toContain('is missing'), WAIT);
  const directory = readSetting('pins', 'WorkingDirectory');
  await run(`mkdir -p ${directory}; (cd ${directory}; ${readSetting('pins')})`);
  await run(`set -a; . ${readSetting('node', 'EnvironmentFile')}`);
  await run(`${readSetting('node')} > node.log 2>&1 &`);
  await vi.waitFor(() => expect(isLit(PINS.walkGreen)).toBe(true), WAIT);
  expect(await run(`${status.trim()} || true`)).toContain('sensorsSilent');
  await run(`${readSetting('inputs')} > inputs.log 2>&1 &`);
  await vi.waitFor(
    () => expect(readFileSync(join(folder, 'node.log'), 'utf8')).toMatch(/"ended".*sensorsSilent/),
    WAIT,
  );
});
