/** A district of three cabinets, whose processes each run the current or the previous release. */
import { rmSync } from 'node:fs';
import type { Lamp } from '../../protocol/cabinet/lamp.ts';
import type { DistrictStatus } from '../../runtime/district/operator/district-status.ts';
import { withAmberFlash } from '../cabinet/amber-flash.ts';
import { crossroads } from '../e2e/crossroads.ts';
import { launchOptionsOf, type Release } from '../e2e/previous-release.ts';
import { type Process, Sandbox } from '../e2e/processes.ts';

const HOSTS = [1, 2, 3];
const COMMAND_MS = 90_000;

type KeyKind = 'shared' | 'holders';

export class MixedDistrict {
  readonly sandbox = new Sandbox();
  readonly file;
  readonly nodes = new Map<number, Process>();
  /** All lamp drivers that each host has run, oldest first. */
  readonly drivers = new Map<number, Process[]>(HOSTS.map((host) => [host, []]));
  /** Further options of every node, gateway and command, such as `--peers`. */
  networkOptions: readonly string[] = [];
  #planCount = 0;

  readonly #keys: KeyKind;

  constructor(port: number, keys: KeyKind = 'shared') {
    this.#keys = keys;
    // Flashing amber tells an order from a fault.
    const town = withAmberFlash(crossroads(HOSTS.length, port, `upgrade-${port}`));
    this.file = { ...town, expect: HOSTS.length };
    this.sandbox.file('town.json', this.file);
  }

  launch(build: Release, words: string): Process {
    return this.sandbox.launch(words.split(' '), launchOptionsOf(build));
  }

  async createKeys(build: Release): Promise<void> {
    const commands =
      this.#keys === 'shared'
        ? ['key town.key']
        : ['key init town.json', 'key add town.json --all-boards --offline --key-file admin.key'];
    for (const words of commands) await this.launch(build, words).ended(COMMAND_MS);
  }

  /** Starts a process of a cabinet, which has its own key and state directory. */
  #launchAt(host: number, build: Release, words: string): Process {
    const key = this.#keys === 'shared' ? 'town.key' : `n${host}.key`;
    const env = { STATE_DIRECTORY: this.sandbox.path(`state-${host}`) };
    const args = [...words.split(' '), '--key-file', key, '--json'];
    return this.sandbox.launch(args, { ...launchOptionsOf(build), env });
  }

  /** Runs a command, and returns its exit code followed by its output. */
  async run(build: Release, words: string, file = 'town.json'): Promise<string> {
    const key = this.#keys === 'shared' ? 'town.operator.key' : 'admin.key';
    const options = ['--key-file', key, ...this.networkOptions].join(' ');
    const command = this.launch(build, `${words} ${file} ${options}`);
    return `${await command.ended(COMMAND_MS)} ${command.stdout}${command.stderr}`;
  }

  startDriver(host: number, build: Release): void {
    const words = `lamps town.json x${host} --driver memory`;
    this.drivers.get(host)?.push(this.#launchAt(host, build, words));
  }

  launchNode(host: number, build: Release, file = 'town.json'): Process {
    const words = [`node ${file} n${host} --data n${host} --lamps own`, ...this.networkOptions];
    const node = this.#launchAt(host, build, words.join(' '));
    this.nodes.set(host, node);
    return node;
  }

  async startNode(host: number, build: Release): Promise<void> {
    const node = this.launchNode(host, build);
    await node.until('the enrolment', () => node.findFact('enrolment.enrolled'), COMMAND_MS);
    await node.until('a green', () => node.findFact('phases.changed'), COMMAND_MS);
  }

  async stop(host: number, { withDriver }: { withDriver: boolean }): Promise<void> {
    for (const running of [this.nodes.get(host), withDriver && this.drivers.get(host)?.at(-1)]) {
      if (!running) continue;
      running.signal('SIGTERM');
      await running.ended();
    }
  }

  async upgrade(host: number, { withDriver }: { withDriver: boolean }): Promise<void> {
    await this.stop(host, { withDriver });
    if (withDriver) this.startDriver(host, 'current');
    await this.startNode(host, 'current');
  }

  /** Stops a node and deletes its store, as if its board were replaced. */
  async removeBoard(host: number): Promise<void> {
    await this.stop(host, { withDriver: false });
    rmSync(this.sandbox.path(`n${host}`), { recursive: true });
  }

  /** Returns the lamp states that the drivers of a host have shown, oldest first. */
  listLamps(host: number): Lamp[][] {
    return (this.drivers.get(host) ?? []).flatMap(({ lines }) =>
      lines.flatMap((line) => (line.kind === 'lamps' ? [Object.values(line.lamps)] : [])),
    );
  }

  async status(build: Release = 'current'): Promise<DistrictStatus> {
    const text = await this.run(build, 'status --json --for 2');
    return JSON.parse(text.slice(text.indexOf('{'), text.lastIndexOf('}') + 1));
  }

  /** Writes a plan that differs from the previous one, and returns its file name. */
  writePlan(): string {
    this.#planCount += 1;
    const splitS = 4 + (this.#planCount % 2);
    const splits = ['ns', 'ew'].map((stage) => ({ stage, splitS }));
    const intersections = HOSTS.map((host) => ({ id: `x${host}`, offsetS: 0, splits }));
    const id = `plan${this.#planCount}`;
    this.sandbox.file(`${id}.json`, { id, cycleS: 2 * splitS, intersections });
    return `${id}.json`;
  }

  /** Returns the highest log index that each running node has applied. */
  appliedIndexes(): number[] {
    return [...this.nodes.values()].map(({ lines }) =>
      Math.max(
        ...lines.map((line) =>
          line.kind === 'fact' && line.event.type === 'replica.committed' ? line.event.index : 0,
        ),
      ),
    );
  }
}
