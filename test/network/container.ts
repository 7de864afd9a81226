/**
 * A cabinet without hardware: Debian with systemd as its first process, in a `systemd-nspawn`
 * container with a private network. Plain files stand in for its GPIO pins.
 */
import { type ChildProcess, execFile, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { vi } from 'vitest';
import { ROOT } from '../source-text.ts';

/** `.ci/run container` creates this root file system with debootstrap. */
const DEBIAN = join(ROOT, '.ci/tools/debian');
const NSPAWN_OPTIONS = ['--quiet', '--private-network', '--register=no', '--keep-unit'];
const PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin';
const GPIO_BASE = 512;
const GPIO_LINES = 28;
const LAST_PULLED_UP_LINE = 8;
const COMMAND_MS = 180_000;

/** systemd-nspawn mounts its own /sys over anything that it binds there, so a unit does it. */
const MOUNT_CLASSES = `[Unit]
DefaultDependencies=no
Before=sysinit.target
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=mount --bind /mnt/class /sys/class
[Install]
RequiredBy=sysinit.target
`;

export const WAIT = { timeout: 180_000, interval: 250 };

const execute = promisify(execFile);

/** Returns what this host lacks to run a container. */
export const findMissingForContainer = (): string[] => {
  if (process.platform !== 'linux') return ['Linux'];
  if (process.getuid?.() !== 0) return ['root (run the tests as root)'];
  if (!existsSync(DEBIAN)) return [`a Debian root in ${DEBIAN} (.ci/run container creates it)`];
  const args = [
    ...NSPAWN_OPTIONS,
    '--read-only',
    '--directory',
    DEBIAN,
    '--bind-ro',
    `${process.execPath}:/usr/bin/env`,
  ];
  const { error, status, stderr } = spawnSync('systemd-nspawn', [...args, 'env', '--version'], {
    encoding: 'utf8',
  });
  if (error) return ['systemd-nspawn (apt-get install systemd-container)'];
  return status === 0 ? [] : [`a container that can run this Node.js (${stderr.trim()})`];
};

const readChildren = (pid: number | undefined): string[] =>
  readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').split(' ').filter(Boolean);

export class Container {
  readonly #folder = mkdtempSync(join(tmpdir(), 'greenwave-container-'));
  /** The host's path of the container's `/`. Its name is the container's, and must be unique. */
  readonly root = join(this.#folder, basename(this.#folder));
  /** The host's path of the container's `/sys/class`. */
  readonly #classes = join(this.#folder, 'class');
  #nspawn: ChildProcess | undefined;
  #initPid = '';

  async create(): Promise<void> {
    await execute('cp', ['-a', '--reflink=auto', DEBIAN, this.root]);
    await execute('cp', [process.execPath, join(this.root, 'usr/bin/node')]);
    this.write('etc/systemd/system/classes.service', MOUNT_CLASSES);
    await execute('systemctl', ['--root', this.root, 'enable', 'classes.service']);
  }

  write(path: string, text: string): void {
    mkdirSync(dirname(join(this.root, path)), { recursive: true });
    writeFileSync(join(this.root, path), text);
  }

  /** Boots without a GPIO chip unless `hasChip`, and returns once systemd accepts commands. */
  async boot({ hasChip }: { hasChip: boolean }): Promise<void> {
    rmSync(this.#classes, { recursive: true, force: true });
    mkdirSync(join(this.#classes, 'gpio'), { recursive: true });
    if (hasChip) this.addChip();
    const args = ['--boot', '--directory', this.root, '--bind', `${this.#classes}:/mnt/class`];
    const nspawn = spawn('systemd-nspawn', [...NSPAWN_OPTIONS, '--console=passive', ...args], {
      stdio: ['ignore', 'ignore', 'pipe'],
    });
    let errors = '';
    nspawn.stderr.on('data', (text) => (errors += text));
    this.#nspawn = nspawn;
    await vi.waitFor(async () => {
      if (nspawn.exitCode !== null) throw new Error(`systemd-nspawn has exited: ${errors}`);
      const [pid] = readChildren(nspawn.pid).filter(
        (child) => readFileSync(`/proc/${child}/comm`, 'utf8') === 'systemd\n',
      );
      if (!pid) throw new Error('systemd has not started');
      this.#initPid = pid;
      await this.run('systemctl is-active basic.target');
    }, WAIT);
  }

  async shutDown(): Promise<void> {
    const nspawn = this.#nspawn;
    if (!nspawn || nspawn.exitCode !== null || nspawn.signalCode !== null) return;
    const exited = once(nspawn, 'exit');
    // systemd-nspawn turns this signal into an orderly shutdown.
    nspawn.kill('SIGTERM');
    await exited;
  }

  async reboot(options: { hasChip: boolean }): Promise<void> {
    await this.shutDown();
    await this.boot(options);
  }

  async remove(): Promise<void> {
    await this.shutDown();
    rmSync(this.#folder, { recursive: true, force: true });
  }

  /** Runs a script as root in `/root`, and returns its output. Rejects if a command fails. */
  async run(script: string): Promise<string> {
    const shell = [
      'env',
      '-i',
      `PATH=${PATH}`,
      'HOME=/root',
      'sh',
      '-ec',
      `cd; exec 2>&1\n${script}`,
    ];
    const enter = ['--target', this.#initPid, '--all', ...shell];
    try {
      return (await execute('nsenter', enter, { timeout: COMMAND_MS })).stdout.trim();
    } catch (error) {
      throw new Error(`${script}\n${(error as { stdout?: string }).stdout}`, { cause: error });
    }
  }

  /** Adds the chip of a Raspberry Pi 5's header. Its lines appear exported, and owned by root. */
  addChip(): void {
    for (let line = 0; line < GPIO_LINES; line += 1) {
      mkdirSync(dirname(this.#valueFile(line)));
      this.setPin(line, line <= LAST_PULLED_UP_LINE ? 1 : 0);
    }
    const draft = join(this.#classes, 'chip');
    mkdirSync(draft);
    writeFileSync(join(draft, 'label'), 'pinctrl-rp1\n');
    writeFileSync(join(draft, 'base'), `${GPIO_BASE}\n`);
    renameSync(draft, join(this.#classes, `gpio/gpiochip${GPIO_BASE}`));
  }

  setPin(line: number, level: 0 | 1): void {
    const flag = existsSync(this.#valueFile(line)) ? 'r+' : 'w';
    writeFileSync(this.#valueFile(line), `${level}\n`, { flag });
  }

  isHigh(line: number): boolean {
    return readFileSync(this.#valueFile(line), 'utf8').trim() === '1';
  }

  #valueFile(line: number): string {
    return join(this.#classes, `gpio/gpio${GPIO_BASE + line}/value`);
  }
}
