/**
 * A district of real processes that goes through years of maintenance in minutes. n1 runs x1, and n2
 * and n3 share x2. Only n3 is ever restarted, so all other processes keep whatever they leak.
 */

import { once } from 'node:events';
import { mkdirSync, rmSync } from 'node:fs';
import { expect, vi } from 'vitest';
import WebSocket from 'ws';
import { digestOf } from '../../../protocol/digest.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import { readDistrict } from '../../../runtime/district/files/district-file.ts';
import { type Observer, withObserver } from '../../../runtime/district/operator/observer.ts';
import { STREAM_PATH } from '../../../visualizer/model/stream-messages.ts';
import { acceptTimes } from '../../cabinet/accepted-times.ts';
import { crossroad, crossroads, relaxedTiming } from '../crossroads.ts';
import { discoveryPort, type Process, Sandbox } from '../processes.ts';

const WAIT_MS = 120_000;
const POLLING = { timeout: WAIT_MS, interval: 250 };
/**
 * Prints the live bytes of the heap and of its buffers, without compiled code, on a signal that
 * Greenwave does not use.
 */
const HEAP_PROBE = `import { writeSync } from 'node:fs';
import { getHeapCodeStatistics } from 'node:v8';
process.on('SIGURG', () => {
  gc();
  const code = getHeapCodeStatistics();
  const codeBytes = code.code_and_metadata_size + code.bytecode_and_metadata_size;
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  writeSync(2, '\\nheap ' + (heapUsed + arrayBuffers - codeBytes) + '\\n');
});`;
const FLAGS = ['--expose-gc', `--import=data:text/javascript,${encodeURIComponent(HEAP_PROBE)}`];

export class ServicedDistrict {
  readonly sandbox = new Sandbox();
  readonly #processes = new Map<string, Process>();
  readonly #settings = { maxGreenS: 10, announceMs: 2_000 };

  async start(): Promise<void> {
    this.#writeFile();
    await this.run('key init town.json');
    await this.run('key add town.json --all-boards --offline --key-file admin.key');
    this.#launch('x1', 'lamps town.json x1 --driver memory --key-file n1.key --json --quiet');
    this.#launch('x2', 'lamps town.json x2 --driver memory --key-file n2.key --json --quiet');
    for (const id of ['n1', 'n2', 'n3']) this.#startNode(id);
    await this.#awaitAllVoters();
    // On a busy host, `watch` may give up before it has joined.
    const startWatch = () => {
      this.#launch('watch', 'watch town.json --page-port 0 --key-file admin.key --json');
      const watch = this.#get('watch');
      const hasJoined = () => watch.findFact('replica.committed') && true;
      return watch.until('the log', () => hasJoined() ?? watch.code, WAIT_MS);
    };
    await expect.poll(startWatch, POLLING).toBe(true);
  }

  /** Runs a command until it succeeds, as an operator would on a busy host. */
  async run(words: string): Promise<void> {
    const attempt = async () => {
      const env = { STATE_DIRECTORY: this.sandbox.path('state-operator') };
      const command = this.sandbox.launch(words.split(' '), { env });
      return `${await command.ended(WAIT_MS)} ${words}: ${command.stdout}${command.stderr}`;
    };
    await expect.poll(attempt, POLLING).toMatch(/^0 /);
  }

  /** Joins the district as an administrator for the duration of `action`. */
  async operate<T>(action: (observer: Observer) => Promise<T>): Promise<T> {
    const options = { interface: '127.0.0.1', keyFile: this.sandbox.path('admin.key') };
    return withObserver(readDistrict(this.sandbox.path('town.json')), options, action);
  }

  /** Returns the kinds of command whose commit `watch` has seen. */
  listCommittedKinds(): string[] {
    return this.#get('watch').lines.flatMap((line) =>
      line.kind === 'fact' && line.event.type === 'replica.committed'
        ? line.event.command.kind
        : [],
    );
  }

  /** Returns the number of journal lines that `watch` retains for its pages. */
  async countRetainedLines(): Promise<number> {
    const origin = /Web UI: (http:[\d.:/]+\d)/.exec(this.#get('watch').stderr)?.[1];
    const page = new WebSocket(`${origin}${STREAM_PATH}`, { origin });
    const [opening] = await once(page, 'message');
    page.terminate();
    return JSON.parse(opening).backlogCount;
  }

  /** Suspends the leader until another node is elected. */
  elect(): Promise<void> {
    return this.operate(async (observer) => {
      const leader = observer.leader() ?? '';
      this.#get(leader).signal('SIGSTOP');
      await expect.poll(() => observer.leader() ?? leader, POLLING).not.toBe(leader);
      this.#get(leader).signal('SIGCONT');
    });
  }

  /** Makes n3 the founder of a new cluster. n1 and n2 hand over an order, and join as new incarnations. */
  async merge(): Promise<void> {
    await this.#stopNode('n3');
    const cluster = await this.operate(async (observer) => {
      await observer.commit({ kind: 'order.give', intersection: 'x1', order: 'fixed' });
      return observer.state().registers?.cluster;
    });
    await this.run('recover town.json n3 --data n3 --yes --key-file admin.key');
    this.#startNode('n3');
    await this.#awaitState(
      ({ registers, voters, orders }) =>
        registers?.cluster !== cluster && voters.length === 3 && orders !== undefined,
    );
  }

  /** Retires n3, which revokes its key, and replaces it with an empty board. */
  async replaceBoard(): Promise<void> {
    await this.#stopNode('n3');
    await this.run('retire n3 town.json --key-file admin.key');
    for (const name of ['n3', 'n3.key', 'state-n3'])
      rmSync(this.sandbox.path(name), { recursive: true });
    await this.run('key add town.json --board n3 --key-file admin.key');
    this.#startNode('n3');
    await this.#awaitAllVoters();
  }

  /** Changes the description of x1, after which n1 runs as a new incarnation. */
  async changeIntersection(maxGreenS: number): Promise<void> {
    this.#settings.maxGreenS = maxGreenS;
    this.#writeFile();
    await this.run('change x1 town.json --key-file admin.key');
  }

  /** Prepares and withdraws a change of the cluster's timing, and then carries it out. */
  async changeTiming(announceMs: number): Promise<void> {
    await this.operate(async (observer) => {
      const from = readDistrict(this.sandbox.path('town.json')).timing;
      const to = { ...from, announceMs };
      // The withdrawal is refused if the change has already taken effect.
      await Promise.allSettled([
        observer.commit({ kind: 'contract.prepare', from, to }),
        observer.commit({ kind: 'contract.withdraw', next: digestOf(to) }),
      ]);
      this.#settings.announceMs = announceMs;
      this.#writeFile();
      await this.run('contract town.json --key-file admin.key');
    });
  }

  async measureHeapBytes(name: string): Promise<number> {
    const process = this.#get(name);
    const from = process.stderr.length;
    process.signal('SIGURG');
    const find = () => /^heap (\d+)\n/m.exec(process.stderr.slice(from))?.[1];
    return Number(await process.until(`the heap of ${name}`, find, WAIT_MS));
  }

  #writeFile(): void {
    const { maxGreenS, announceMs } = this.#settings;
    const x1 = crossroad(1);
    const { node: _, ...x2 } = crossroad(2);
    this.sandbox.file('town.json', {
      ...crossroads(2, discoveryPort(0), `service-${discoveryPort(0)}`),
      expect: 3,
      timing: { ...relaxedTiming, announceMs },
      intersections: [
        acceptTimes({ ...x1, groups: x1.groups.map((group) => ({ ...group, maxGreenS })) }),
        { ...x2, nodes: { NS: 'n2', EW: 'n3' } },
      ],
    });
  }

  #awaitAllVoters(): Promise<void> {
    return this.#awaitState(({ voters }) => voters.length === 3);
  }

  /** Joins again after a while, because an observer may have joined a cluster that has ended. */
  async #awaitState(isReached: (state: State) => boolean): Promise<void> {
    const attempt = () =>
      this.operate((observer) => vi.waitUntil(() => isReached(observer.state()), WAIT_MS / 10));
    await expect.poll(attempt, POLLING).toBe(true);
  }

  #launch(name: string, words: string): void {
    // Local sockets are in `TMPDIR`, so `watch` also follows the live feed of n1.
    const TMPDIR = this.sandbox.path(['n1', 'x1', 'watch'].includes(name) ? 'run-1' : 'run-2');
    mkdirSync(TMPDIR, { recursive: true });
    const env = { STATE_DIRECTORY: this.sandbox.path(`state-${name}`), TMPDIR };
    this.#processes.set(name, this.sandbox.launch(words.split(' '), { flags: FLAGS, env }));
  }

  #startNode(id: string): void {
    const options = `--data ${id} --lamps own --key-file ${id}.key --json --quiet`;
    this.#launch(id, `node town.json ${id} ${options}`);
  }

  async #stopNode(id: string): Promise<void> {
    this.#get(id).signal('SIGTERM');
    await this.#get(id).ended(WAIT_MS);
  }

  #get(name: string): Process {
    return this.#processes.get(name) ?? expect.unreachable(`${name} has not been started`);
  }
}
