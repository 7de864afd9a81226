/**
 * Runs a district on this host as the manual installs it: each cabinet is set up by the manual's
 * commands, and runs the command lines of the systemd units. Only the absolute paths are replaced.
 * A cabinet's card is a directory on disk, and its `/run` is one in memory.
 */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, openSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { DistrictFile } from '../../../protocol/district/district.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import { resolvePackagePath } from '../../../runtime/files/installation.ts';
import { createTempFolder, removeTempFolder } from '../processes/scratch.ts';

const PROGRAM = resolvePackagePath('dist/bin/greenwave.js');
/** The commands of the manual that need systemd or a user account. */
const SYSTEM_COMMANDS = /^(useradd|chown|cp|systemctl) .*$/gm;

export type Service = 'lamps' | 'node';

export class InstalledCabinet {
  /** Holds `/etc`, `/var` and the output of the services, which journald would store. */
  readonly card = createTempFolder(true);
  readonly #run = createTempFolder(false);
  readonly #variables: Readonly<Record<string, string>>;
  readonly processes = new Map<Service, ChildProcess>();

  constructor(district: DistrictFile, { node, intersection, keyFile }: Placement) {
    this.#variables = { '%i': intersection, '${NODE}': node, '${INTERFACE}': '127.0.0.1' };
    for (const folder of [
      '/etc/greenwave',
      '/var/lib/greenwave',
      '/var/log/greenwave',
      '/run/greenwave',
    ])
      mkdirSync(this.locate(folder), { recursive: true, mode: 0o700 });
    writeFileSync(this.locate('/etc/greenwave/town.json'), JSON.stringify(district));
    renameSync(keyFile, this.locate('/etc/greenwave/town.key'));
    const manual = readFileSync(resolvePackagePath('docs/operate/installation.md'), 'utf8');
    const [commands = ''] = /^useradd [^`]*/m.exec(manual) ?? [];
    execFileSync('sh', ['-ec', this.locate(commands.replace(SYSTEM_COMMANDS, ''))]);
  }

  /** Replaces the absolute paths of a real cabinet in a text. */
  locate(text: string): string {
    return text.replace(/\/(etc|var\/lib|var\/log|run)\/greenwave/g, (path) =>
      join(path.startsWith('/run') ? this.#run : this.card, path),
    );
  }

  start(service: Service): void {
    const unit = readFileSync(resolvePackagePath(`systemd/greenwave-${service}@.service`), 'utf8');
    const [, commandLine = ''] = /^ExecStart=greenwave (.*)$/m.exec(unit) ?? [];
    const words = this.locate(commandLine).replace(
      /%i|\$\{\w+\}/g,
      (name) => this.#variables[name] ?? name,
    );
    const args = [PROGRAM, ...words.split(' ')];
    const state = this.locate('/var/lib/greenwave');
    const env = {
      PATH: process.env['PATH'],
      HOME: state,
      STATE_DIRECTORY: state,
      TMPDIR: this.locate('/run/greenwave'),
    };
    const output = openSync(this.outputOf(service), 'a');
    this.processes.set(
      service,
      spawn(process.execPath, args, { env, stdio: ['ignore', output, output] }),
    );
  }

  outputOf(service: Service): string {
    return this.locate(`/var/log/greenwave/${service}`);
  }

  /** Stops the services, and deletes the cabinet's files. */
  async remove(): Promise<void> {
    for (const child of [...this.processes.values()].toReversed())
      if (child.kill('SIGTERM')) await once(child, 'exit');
    for (const folder of [this.card, this.#run]) removeTempFolder(folder);
  }
}

interface Placement {
  readonly node: string;
  readonly intersection: string;
  readonly keyFile: string;
}

/** Creates the keys of a district, and a cabinet for each of its nodes. Nothing is started. */
export const installCabinets = (district: DistrictFile): InstalledCabinet[] => {
  const cwd = createTempFolder(true);
  writeFileSync(join(cwd, 'town.json'), JSON.stringify(district));
  const env = { ...process.env, STATE_DIRECTORY: cwd };
  for (const words of [
    'init town.json',
    'add town.json --all-boards --offline --key-file admin.key',
  ])
    execFileSync(process.execPath, [PROGRAM, 'key', ...words.split(' ')], { cwd, env });
  const cabinets = district.intersections.flatMap((one) =>
    nodesOf(one).map(
      (node) =>
        new InstalledCabinet(district, {
          node,
          intersection: one.id,
          keyFile: join(cwd, `${node}.key`),
        }),
    ),
  );
  removeTempFolder(cwd);
  return cabinets;
};
