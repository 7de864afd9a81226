/**
 * Three cabinets and a control room under fake timers. The nodes use an in-memory network, and reach
 * real lamp drivers through Unix sockets. Commands run from their arguments, as the CLI runs them.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { onTestFinished, vi } from 'vitest';
import { realClock } from '../../../../actors/bus/clock.ts';
import { toDistrictStore } from '../../../../actors/district/io/store.ts';
import { createNode, type GreenwaveNode } from '../../../../actors/district/node/node.ts';
import { readServedPreemption } from '../../../../actors/district/observability/served-preemption.ts';
import { volatileStore } from '../../../../actors/io/storage.ts';
import { cabinetSocket, createSocketDirectory } from '../../../../cabinet/host/address.ts';
import { memoryLatch } from '../../../../cabinet/latch.ts';
import { type Cabinet, openCabinet } from '../../../../cabinet/server.ts';
import { commandGroups, loadCommand } from '../../../../cli/commands.ts';
import { commandMachine } from '../../../../machines/district/operator/command.ts';
import type { Replica } from '../../../../machines/district/state-machine.ts';
import type { Lamps } from '../../../../protocol/cabinet/lamp.ts';
import { decode } from '../../../../protocol/district/events/codec.ts';
import { readDistrict } from '../../../../runtime/district/files/district-file.ts';
import { lampsAt } from '../../../../runtime/district/lamp-driver/lamp-driver-client.ts';
import { serveStartup } from '../../../../runtime/district/sockets/startup-socket.ts';
import { OperatorError, UnknownOutcomeError } from '../../../../runtime/files/operator-error.ts';
import { type RetainedStore, retainStore } from '../../../../runtime/store/retained-store.ts';
import { MemoryNetwork } from '../../../../transport/simulated/memory.ts';
import type { Transport } from '../../../../transport/transport.ts';
import { compiledNodeMachines } from '../../../../xstate-tools/compiler/compiled-copies.ts';
import { seeded } from '../../../transport/seeded-random.ts';

/** What the commands of this process use in place of sockets and signals. */
const host = vi.hoisted(() => ({
  transport: undefined as (() => Transport) | undefined,
  stopListeners: [] as (() => void)[],
}));
vi.mock('../../../../transport/sockets/udp-tcp.ts', () => ({ udpTcp: () => host.transport?.() }));
vi.mock('../../../../runtime/io/process-io.ts', async (original) => ({
  ...(await original<object>()),
  onStopSignal: (stop: () => void) => host.stopListeners.push(stop),
  createPrinter: () => (line: string) => process.stdout.write(`${line}\n`),
}));
// Fake timers do not reach this module, so a wait in it could outlast any limit in virtual time.
vi.mock('node:timers/promises', async (original) => ({
  ...(await original<object>()),
  setTimeout: (ms: number) => new Promise((resolve) => setTimeout(resolve, ms)),
}));

const STEP_MS = 50;
const HOSTS = [1, 2, 3];

const group = (id: string, fields = {}) => ({
  ...{ id, kind: 'vehicle', minGreenS: 4, maxGreenS: 30, amberS: 3, redClearanceS: 1 },
  ...fields,
});

const describeTown = (name: string) => ({
  name,
  expect: HOSTS.length,
  fallbackCycle: true,
  timeZone: 'UTC',
  intersections: HOSTS.map((k) => ({
    id: `x${k}`,
    node: `n${k}`,
    control: 'coordinated',
    position: [200 * k, 0],
    groups: [
      group('NS', { flash: 'amber' }),
      group('EW'),
      group('walk', { kind: 'pedestrian', onCall: true }),
    ],
    conflicts: [
      ['NS', 'EW'],
      ['walk', 'EW'],
    ],
    yields: [],
    stages: [
      { id: 'ns', green: ['NS', 'walk'] },
      { id: 'ew', green: ['EW'] },
    ],
  })),
  plans: [
    {
      id: 'usual',
      cycleS: 20,
      intersections: HOSTS.map((k) => ({
        id: `x${k}`,
        offsetS: 0,
        splits: ['ns', 'ew'].map((stage) => ({ stage, splitS: 10 })),
      })),
    },
  ],
});

export const CHART_STATES = ['connecting', 'preparing', 'sending', 'awaitingEffect'] as const;
export type ChartState = (typeof CHART_STATES)[number];

class Exit extends Error {}

/** A command that runs or has ended. */
export interface Run {
  code?: number;
  stdout: string;
  /** Both outputs, with the time of each write since the start of the command. */
  readonly writes: { readonly atMs: number; readonly text: string }[];
  readonly text: string;
}

const isOutOfService = (lamps: Lamps) =>
  !Object.values(lamps).some((lamp) => /^(red|green|amber)$/.test(lamp));

let towns = 0;

export class VirtualDistrict {
  readonly folder = mkdtempSync(join(tmpdir(), 'life-cycle-'));
  readonly file = join(this.folder, 'town.json');
  readonly name = `town${process.pid}-${++towns}`;
  readonly network = new MemoryNetwork({ random: seeded(1), later: realClock.setTimeout });
  /** The hosts of the commands so far. The last is that of the latest command. */
  readonly rooms: string[] = [];
  readonly #district;
  readonly #changes = new Map(HOSTS.map((k) => [k, [] as { atMs: number; lamps: Lamps }[]]));
  readonly #stores = new Map<number, RetainedStore>();
  readonly #nodes = new Map<number, { node: GreenwaveNode; close(): void }>();
  readonly #cabinets = new Map<number, Cabinet>();

  constructor() {
    writeFileSync(this.file, JSON.stringify(describeTown(this.name)));
    this.#district = readDistrict(this.file);
    vi.useFakeTimers({
      toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'performance', 'Date'],
    });
    host.transport = () => this.network.transport(this.rooms.at(-1) ?? '');
    onTestFinished(async () => {
      for (const k of [...this.#nodes.keys()]) this.killNode(k);
      await Promise.all([...this.#cabinets.keys()].map((k) => this.stopDriver(k)));
      vi.useRealTimers();
      vi.restoreAllMocks();
      rmSync(this.folder, { recursive: true });
    });
  }

  /** Starts all hosts, and waits until they follow a plan. Returns their numbers, the leader last. */
  async start(): Promise<[number, number, number]> {
    for (const k of HOSTS) await this.startDriver(k);
    for (const k of HOSTS) this.startNode(k);
    const isRunning = (k: number) =>
      this.state(k).plan !== undefined && this.greens(k, 'EW', 0).length > 0;
    await this.until(() => HOSTS.every(isRunning) && this.state(1).voters.length === 3, 60_000);
    const leader = Number(this.#replica(1).leader?.slice(1));
    const [first = 0, second = 0] = HOSTS.filter((k) => k !== leader);
    return [first, second, leader];
  }

  async startDriver(k: number): Promise<void> {
    const path = cabinetSocket(this.#district, `x${k}`);
    createSocketDirectory(path);
    const cabinet = await openCabinet(
      { path },
      {
        intersections: this.#district.intersections.slice(k - 1, k),
        clock: realClock,
        timestamp: Date.now,
        latchOf: () => memoryLatch(),
        show: (_, { lamps }) => this.#changes.get(k)?.push({ atMs: performance.now(), lamps }),
        report: () => {},
      },
    );
    this.#cabinets.set(k, cabinet);
  }

  async stopDriver(k: number): Promise<void> {
    let isClosed = false;
    void this.#cabinets
      .get(k)
      ?.close()
      .then(() => {
        isClosed = true;
      });
    this.#cabinets.delete(k);
    await this.until(() => isClosed, 60_000);
  }

  startNode(k: number): void {
    const [id, district] = [`n${k}`, this.#district];
    const retained =
      this.#stores.get(k)?.reopen() ??
      retainStore(volatileStore({ id: `s${k}`, incarnation: 1 }), new Map());
    this.#stores.set(k, retained);
    // The store outlives its node, and so stands for one on disk.
    const { isVolatile: _, ...store } = toDistrictStore(retained);
    const lamps = lampsAt({ door: { path: cabinetSocket(district, `x${k}`) } });
    const transport = this.network.transport(id);
    const node = createNode(
      { id, district, store, transport, lamps, decode },
      compiledNodeMachines(),
    );
    node.start();
    const { close } = serveStartup({
      ...{ district, node: id, intersection: `x${k}`, keyring: undefined },
      current: () => node,
      awaitsAddress: () => false,
      report: () => {},
    });
    this.#nodes.set(k, { node, close });
  }

  killNode(k: number): void {
    this.network.crash(`n${k}`);
    this.#nodes.get(k)?.node.kill();
    this.#nodes.get(k)?.close();
    this.#nodes.delete(k);
  }

  #replica = (k: number) => this.#nodes.get(k)?.node.getSnapshot('replica')?.context as Replica;
  /** Returns the signal group of the preemption that a node serves. */
  servedCall = (k: number) =>
    readServedPreemption((name) => this.#nodes.get(k)?.node.getSnapshot(name)).preemption?.group;
  isRunning = (k: number): boolean => this.#nodes.has(k);
  state = (k: number) => this.#replica(k).state;
  lamps = (k: number): Lamps => this.#changes.get(k)?.at(-1)?.lamps ?? {};
  isOutOfService = (k: number): boolean => isOutOfService(this.lamps(k));

  /** Returns the start and the length of each green that has lasted until `sinceMs` or later. */
  greens(k: number, group: string, sinceMs: number): { fromMs: number; forMs: number }[] {
    const changes = [
      ...(this.#changes.get(k) ?? []),
      { atMs: performance.now(), lamps: {} as Lamps },
    ];
    const isGreen = (n: number) => changes[n]?.lamps[group] === 'green';
    return changes.flatMap(({ atMs: fromMs }, n) => {
      if (!isGreen(n) || isGreen(n - 1)) return [];
      const { atMs: untilMs = 0 } = changes.find((_, m) => m > n && !isGreen(m)) ?? {};
      return untilMs >= sinceMs ? { fromMs, forMs: untilMs - fromMs } : [];
    });
  }

  /** Advances the time until `condition` holds. Returns false if it does not within `limitMs`. */
  async until(condition: () => boolean, limitMs: number): Promise<boolean> {
    for (let ms = 0; ms < limitMs && !condition(); ms += STEP_MS) {
      vi.advanceTimersByTime(STEP_MS);
      await nextTurn();
      await nextTurn();
    }
    return condition();
  }

  advance = (ms: number) => this.until(() => false, ms);

  /** Starts a command, such as `order x1 dark`. The word FILE stands for the district file. */
  async begin(line: string): Promise<Run> {
    const [name, ...args] = line.split(' ').map((word) => (word === 'FILE' ? this.file : word));
    const listed = Object.values(commandGroups)
      .flat()
      .find((one) => one.name === name);
    if (!listed) throw new Error(`no command ${name}`);
    const command = await loadCommand(listed);
    const startMs = performance.now();
    const writes: Run['writes'] = [];
    const run: Run = {
      stdout: '',
      writes,
      get text() {
        return writes.map(({ text }) => text).join('');
      },
    };
    const write = (text: unknown) =>
      writes.push({ atMs: performance.now() - startMs, text: `${text}` }) > 0;
    vi.spyOn(process.stderr, 'write').mockImplementation(write);
    vi.spyOn(process.stdout, 'write').mockImplementation((text) => {
      run.stdout += text;
      return write(text);
    });
    vi.spyOn(process, 'exit').mockImplementation((code) => {
      process.exitCode = code ?? process.exitCode;
      throw new Exit();
    });
    host.stopListeners = [];
    this.rooms.push(`room${this.rooms.length}`);
    const end = (error?: unknown) => {
      if (error && !(error instanceof Exit))
        write(error instanceof OperatorError ? error.message : (error as Error).stack);
      const failure =
        error instanceof UnknownOutcomeError ? 5 : error instanceof OperatorError ? 2 : -1;
      run.code = !error || error instanceof Exit ? Number(process.exitCode ?? 0) : failure;
      process.exitCode = undefined;
    };
    command
      .exitOverride()
      .parseAsync(args, { from: 'user' })
      .then(() => end(), end);
    return run;
  }

  async run(line: string, limitMs = 200_000): Promise<Run> {
    const run = await this.begin(line);
    await this.until(() => run.code !== undefined, limitMs);
    return run;
  }

  /** Presses Ctrl-C as soon as a command enters a state of its statechart. Says whether it did. */
  interruptIn(state: ChartState): { hasInterrupted: boolean; cancel(): void } {
    const result = { hasInterrupted: false, cancel: () => spy.mockRestore() };
    const transition = commandMachine.transition.bind(commandMachine);
    const spy = vi.spyOn(commandMachine, 'transition').mockImplementation((...args) => {
      const snapshot = transition(...args);
      if (!JSON.stringify(snapshot.value).includes(state)) return snapshot;
      spy.mockRestore();
      result.hasInterrupted = true;
      for (const stop of host.stopListeners) stop();
      return snapshot;
    });
    return result;
  }
}
