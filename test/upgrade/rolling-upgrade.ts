/**
 * Upgrades a running district from an earlier release, one process at a time, and gives commands of
 * both releases in between.
 */
import type { TestContext } from 'vitest';
import { createSafetyChecker } from '../../protocol/cabinet/lamp-safety-checker.ts';
import type { DistrictStatus } from '../../runtime/operator/district-status.ts';
import { RELEASES } from '../../tools/releases/releases.ts';
import { crossroads } from '../e2e/crossroads.ts';
import { type EarlierRelease, launchOptionsOf, type Release } from '../e2e/earlier-releases.ts';
import { discoveryPort, type Process, Sandbox } from '../e2e/processes.ts';

const HOSTS = [1, 2, 3];
const COMMAND_MS = 90_000;

export type KeyKind = 'shared' | 'holders';

export class MixedDistrict {
  readonly sandbox = new Sandbox();
  readonly file;
  readonly nodes = new Map<number, Process>();
  /** All lamp drivers that each host has run, oldest first. */
  readonly drivers = new Map<number, Process[]>(HOSTS.map((host) => [host, []]));
  /** Selects the district file of a release, because an earlier one rejects later fields. */
  fileNameOf = (_build: Release) => 'town.json';
  #planCount = 0;

  readonly #keys: KeyKind;

  constructor(port: number, keys: KeyKind = 'shared') {
    this.#keys = keys;
    this.file = { ...crossroads(HOSTS.length, port, `upgrade-${port}`), expect: HOSTS.length };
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
  async run(build: Release, words: string): Promise<string> {
    const key = this.#keys === 'shared' ? 'town.operator.key' : 'admin.key';
    const command = this.launch(build, `${words} ${this.fileNameOf(build)} --key-file ${key}`);
    return `${await command.ended(COMMAND_MS)} ${command.stdout}${command.stderr}`;
  }

  startDriver(host: number, build: Release): void {
    const words = `lamps ${this.fileNameOf(build)} x${host} --driver memory`;
    this.drivers.get(host)?.push(this.#launchAt(host, build, words));
  }

  launchNode(host: number, build: Release): Process {
    const node = this.#launchAt(
      host,
      build,
      `node ${this.fileNameOf(build)} n${host} --data n${host} --lamps own`,
    );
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

  async status(): Promise<DistrictStatus> {
    const text = await this.run('current', 'status --json --for 2');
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

export interface Upgrade {
  readonly release: EarlierRelease;
  /** The hosts after whose driver's upgrade commands are given. They follow every node's upgrade. */
  readonly checkedDrivers: readonly number[];
}

export const expectRollingUpgrade = async (
  { release, checkedDrivers }: Upgrade,
  { expect, onTestFinished }: TestContext,
): Promise<void> => {
  const district = new MixedDistrict(discoveryPort(Object.keys(RELEASES).indexOf(release)));
  onTestFinished(() => district.sandbox.clear());
  await district.createKeys(release);
  const help = district.launch(release, '--help');
  await help.ended(COMMAND_MS);
  const hasOrders = /^\s+order\b/m.test(help.stdout);
  // The release that added `history` was the first whose nodes announce their features.
  const announcesFeatures = /^\s+history\b/m.test(help.stdout);

  /** `refusal` is the expected reason why this release's order is refused, if it is. */
  const giveCommands = async (step: string, target: number, refusal?: RegExp) => {
    const give = async (build: Release, words: string, expected = /^0 /) => {
      const result = await district.run(build, words);
      expect(result, `${step}: ${build}: ${words}`).toMatch(expected);
      return result.startsWith('0 ');
    };
    const x = `x${target}`;
    if (await give('current', `order ${x} dark`, refusal))
      await give('current', `order ${x} normal`);
    // A leader of this release refuses the old client's order while a member announces nothing.
    if (
      hasOrders &&
      (await give(release, `order ${x} flash`, refusal && /^0 |^2 .*newer release/s))
    )
      await give(release, `order ${x} normal`);
    for (const build of ['current', release] as const) {
      await give(build, `plan ${district.writePlan()}`);
      await give(build, `preempt ${x} ${build === 'current' ? 'EW' : 'NS'} --for 8`);
    }
    const committed = Math.max(...district.appliedIndexes());
    await expect
      .poll(() => Math.min(...district.appliedIndexes()), { timeout: 20_000, message: step })
      .toBeGreaterThanOrEqual(committed);
  };

  for (const host of HOSTS) district.startDriver(host, release);
  await Promise.all(HOSTS.map((host) => district.startNode(host, release)));
  const naming = (hosts: number[]) =>
    announcesFeatures ? undefined : new RegExp(`^2 .*${hosts.map((k) => `n${k}`).join(', ')}`, 's');
  await giveCommands('before the upgrade', 1, naming(HOSTS));

  // The leader goes second, so that both an old and a new node are likely to lead a mixed district.
  const leader = Number((await district.status()).groups[0]?.leader?.slice(1));
  const [first = 0, last = 0] = HOSTS.filter((host) => host !== leader);
  const oldDriver = hasOrders ? undefined : /^2 .*lamp driver is too old/s;
  let old = HOSTS;
  for (const host of [first, leader, last]) {
    await district.upgrade(host, { withDriver: false });
    old = old.filter((other) => other !== host);
    await giveCommands(`after n${host}`, host, old.length > 0 ? naming(old) : oldDriver);
  }
  for (const host of HOSTS) {
    await district.upgrade(host, { withDriver: true });
    if (checkedDrivers.includes(host)) await giveCommands(`after the driver of x${host}`, host);
  }

  const { groups, alarms } = await district.status();
  expect([groups.map(({ view }) => view), alarms]).toEqual([[['n1', 'n2', 'n3']], []]);
  const checker = createSafetyChecker(district.file.intersections);
  for (const { lines } of [...district.drivers.values()].flat()) {
    for (const line of lines) if (line.kind === 'lamps') checker.see(line);
  }
  expect(checker.verdict().unsafe).toEqual([]);
  expect(checker.verdict().lines).toBeGreaterThan(300);
};
