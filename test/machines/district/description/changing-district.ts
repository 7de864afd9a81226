/**
 * A district in virtual time whose hosts each have their own district file and can lose power. The
 * nodes, lamp drivers and description loader are the real ones. Only sockets and disks are
 * simulated, and a power cut loses every write that is not complete.
 */

import type { OpenLamps } from '../../../../actors/district/io/lamps.ts';
import type { Store } from '../../../../actors/district/io/store.ts';
import { createNode, type GreenwaveNode } from '../../../../actors/district/node/node.ts';
import type { CommandRecord } from '../../../../cabinet/command-record.ts';
import { type DescriptionSource, loadDescription } from '../../../../cabinet/description-loader.ts';
import { createDriver, type Driver } from '../../../../cabinet/driver.ts';
import { memoryLatch } from '../../../../cabinet/latch.ts';
import { toStartupPuts } from '../../../../machines/cluster/member/stored-state.ts';
import type { AgreedDescription } from '../../../../machines/district/description/description-choice.ts';
import type { Replica } from '../../../../machines/district/state-machine.ts';
import {
  DRIVER_COMMANDS,
  DRIVER_FEATURES,
  HAS_RUN,
  REAL_LAMPS,
} from '../../../../protocol/cabinet/driver-features.ts';
import type { Lamps } from '../../../../protocol/cabinet/lamp.ts';
import type { LampObservation } from '../../../../protocol/cabinet/lamp-safety-checker.ts';
import { parseRefusalCode } from '../../../../protocol/cabinet/latch-refusal.ts';
import type { MessageAuthenticator } from '../../../../protocol/cluster/message-authentication.ts';
import { digestOf } from '../../../../protocol/digest.ts';
import type { DistrictFile, Intersection } from '../../../../protocol/district/district.ts';
import type { State } from '../../../../protocol/district/log/log-commands.ts';
import { descriptionOf } from '../../../../protocol/district/log/roster.ts';
import { intersectionOf, nodesOf } from '../../../../protocol/district/queries.ts';
import { type District, withDefaults } from '../../../../protocol/district/resolved-district.ts';
import { createRandom } from '../../../../simulation/district/random.ts';
import { Disk } from '../../../../simulation/district/simulated-disk.ts';
import { EventLoop, HostClock } from '../../../../simulation/district/simulated-host.ts';
import { VirtualClock } from '../../../../simulation/district/virtual-clock.ts';
import { MemoryNetwork } from '../../../../transport/simulated/memory.ts';
import { compiledNodeMachines } from '../../../../xstate-tools/compiler/compiled-copies.ts';

const FEATURES = [...DRIVER_FEATURES, ...DRIVER_COMMANDS];
const DISK_WRITE_MS = 20;
const PROMISE_TURNS = 12;

/** The lamps of a whole intersection. */
export interface Observation extends LampObservation {
  /** True if lamps went dark at this moment because of a power cut. */
  readonly isCut: boolean;
  /** The signal groups whose cabinet has no power. */
  readonly unpowered?: readonly string[];
}

export class ChangingDistrict {
  readonly clock = new VirtualClock();
  readonly network: MemoryNetwork;
  readonly hosts = new Map<string, Host>();
  readonly observations: Observation[] = [];
  /** Failures of nodes, and refusals by the district. */
  readonly failures: string[] = [];
  hasPendingPromises = false;
  readonly seed: number;

  constructor(
    file: DistrictFile,
    seed = 1,
    sealOf?: (id: string) => MessageAuthenticator | undefined,
  ) {
    this.seed = seed;
    const random = createRandom(seed, 'network').next;
    this.network = new MemoryNetwork({ random, later: this.clock.setTimeout, faults: {} });
    for (const id of file.intersections.flatMap(nodesOf)) {
      this.hosts.set(id, new Host(this, id, withDefaults(file)));
      this.host(id).seal = sealOf?.(id);
    }
    for (const host of this.hosts.values()) host.powerOn();
  }

  host(id: string): Host {
    const host = this.hosts.get(id);
    if (!host) throw new Error(`no host ${id}`);
    return host;
  }

  /** Replaces a host that is switched off with an empty board, which is not yet powered. */
  replaceHost(oldId: string, id: string, file: DistrictFile): Host {
    this.hosts.delete(oldId);
    this.hosts.set(id, new Host(this, id, withDefaults(file)));
    return this.host(id);
  }

  async pass(ms: number): Promise<void> {
    const untilMs = this.clock.now() + ms;
    do {
      if (!this.hasPendingPromises) continue;
      this.hasPendingPromises = false;
      for (let turn = 0; turn < PROMISE_TURNS; turn += 1) await undefined;
    } while (this.clock.step(untilMs));
  }

  /** Proposes a change through a node, as `greenwave change` does through its observer. */
  change(to: Intersection, via: string): void {
    const { node, state } = this.host(via);
    const from = digestOf(state && descriptionOf(state, to.id));
    const change = { id: `change-${this.clock.now()}`, from };
    const member = { node: nodesOf(to)[0] ?? '', store: 'any', links: [] };
    void node?.propose({ kind: 'district.admit', ...member, intersection: to, change });
  }

  lampsOf(intersection: string, fromMs = 0): Observation[] {
    return this.observations.filter((one) => one.intersection === intersection && one.t >= fromMs);
  }

  /** Records the lamps of all cabinets of an intersection together. */
  record({ id }: Intersection, cause: { byOrder: boolean; isCut: boolean }): void {
    const cabinets = [...this.hosts.values()].filter((host) => host.configured.id === id);
    const lamps = Object.assign({}, ...cabinets.map((host) => host.lamps));
    const unpowered = cabinets.flatMap((host) => (host.isPowered ? [] : Object.keys(host.lamps)));
    this.observations.push({ t: this.clock.now(), intersection: id, lamps, unpowered, ...cause });
  }
}

class Host {
  readonly district: ChangingDistrict;
  readonly id: string;
  file: District;
  node: GreenwaveNode | undefined;
  /** The store as the running incarnation has opened it. */
  store: Store | undefined;
  driver: Driver | undefined;
  isPowered = false;
  waitForDistrict = false;
  hasRealLamps = false;
  commands: CommandRecord = {};
  seal: MessageAuthenticator | undefined;
  /** The lamps of the signal groups that this cabinet drives. */
  lamps: Lamps = {};
  readonly #clock: HostClock;
  readonly #disk: Disk;
  readonly #latch = memoryLatch();
  #last: Intersection | undefined;
  #nodeLoop: EventLoop | undefined;
  #driverLoop: EventLoop | undefined;
  #connection: { reconnect(): void; shown(lamps: Lamps): void } | undefined;

  constructor(district: ChangingDistrict, id: string, file: District) {
    this.district = district;
    this.id = id;
    this.file = file;
    this.#clock = new HostClock(district.clock);
    // A replacement board must get another store id.
    const stream = `${id}${district.clock.now() || ''}`;
    this.#disk = new Disk({ clock: district.clock, random: createRandom(district.seed, stream) });
    this.lamps = this.#selectOwn(this.configured, () => 'dark');
  }

  get configured(): Intersection {
    return intersectionOf(this.file, this.id) as Intersection;
  }

  get state(): State | undefined {
    return (this.node?.getSnapshot('replica')?.context as Replica | undefined)?.state;
  }

  get alarms(): string[] {
    return this.node?.alarms.standing().map(({ alarm, reason }) => `${alarm}: ${reason}`) ?? [];
  }

  copyFile(file: DistrictFile): void {
    this.file = withDefaults(file);
    this.node?.description?.updateFile(this.file);
  }

  powerOn(): void {
    if (!this.driver) this.startDriver();
    if (!this.node) this.startNode();
  }

  powerOff(): void {
    this.#killNode();
    this.killDriver();
  }

  /** Returns a function that puts the copy back. The host must be switched off for that. */
  copyStore(): () => void {
    const image = this.#disk.copy();
    return () => this.#disk.restore(image);
  }

  /** Replaces the store as a node does that finds it corrupt. The host must be switched off. */
  damageStore(): void {
    this.#disk.rewrite(() => toStartupPuts({ loss: 'damagedStore' }));
  }

  killDriver(): void {
    if (!this.driver) return;
    this.#driverLoop?.end();
    this.lamps = this.#selectOwn(this.driver.intersection, () => 'dark');
    this.driver = undefined;
    this.isPowered = false;
    this.district.record(this.configured, { byOrder: false, isCut: true });
  }

  startDriver(): void {
    const loop = new EventLoop(this.#clock);
    const intersection = this.configured;
    this.#driverLoop = loop;
    this.isPowered = true;
    this.driver = createDriver({
      intersection,
      clock: loop,
      latch: this.#latch,
      previous: this.#last,
      commands: {
        read: () => this.commands,
        update: (fields) => {
          if (this.hasRealLamps) this.commands = { ...this.commands, ...fields };
        },
      },
      show: (lamps, _, byOrder) => {
        this.lamps = this.#selectOwn(intersection, (group) => lamps[group] ?? 'dark');
        this.district.record(intersection, { byOrder, isCut: false });
        this.#connection?.shown(lamps);
      },
      report: () => {},
      onFirstGreen: (shown) =>
        loop.setTimeout(() => {
          this.#last = shown;
        }, DISK_WRITE_MS),
      onLoaded: () => this.#connection?.reconnect(),
    });
    this.#connection?.reconnect();
  }

  /** Stops the node gracefully. */
  async stopNode(): Promise<void> {
    void this.node?.stop();
    await this.district.pass(2_000);
    this.#killNode();
  }

  startNode(agreed?: AgreedDescription, known?: number): void {
    const { district, id } = this;
    const loop = new EventLoop(this.#clock);
    const restart = (by?: number) => {
      this.#killNode();
      this.startNode(node.description?.agreed, by);
    };
    this.#disk.settle({});
    const wallMs = 1e12 + district.clock.now();
    this.store = this.#disk.open(loop.enqueue, () => {}, { wallMs, known });
    const options = {
      id,
      district: this.file,
      store: this.store,
      transport: district.network.transport(id),
      lamps: this.#openLamps(loop),
      clock: loop,
      wall: district.clock.now,
      failed: (reason: string) => district.failures.push(`${id}: ${reason}`),
      onConfigurationChanged: () => restart(),
      outlived: restart,
      yielded: () => {
        this.#killNode();
        this.startNode(node.description && { ...node.description.agreed, index: 0, term: 0 });
      },
      waitForDistrict: this.waitForDistrict,
      mayHaveRealLamps: this.hasRealLamps,
      seal: this.seal,
      ...(agreed && { agreed }),
    };
    const node = createNode(options, compiledNodeMachines());
    node.watch((event) => {
      if (event.type === 'enrolment.refused') district.failures.push(`${id}: ${event.reason}`);
    });
    this.node = node;
    this.#nodeLoop = loop;
    district.hasPendingPromises = true;
    node.start();
  }

  #killNode(): void {
    if (!this.node) return;
    this.district.network.crash(this.id);
    this.#nodeLoop?.end();
    this.#disk.crash();
    this.node.kill();
    this.node = undefined;
  }

  #selectOwn({ groups, nodes }: Intersection, lampOf: (group: string) => Lamps[string]): Lamps {
    const own = groups.filter(({ id }) => !nodes || nodes[id] === this.id);
    return Object.fromEntries(own.map(({ id }) => [id, lampOf(id)]));
  }

  #openLamps =
    (loop: EventLoop): OpenLamps =>
    ({ node, incarnation, digest }, handlers) => {
      const later = (handle: () => void) => void loop.setTimeout(handle, 0.2);
      const source: DescriptionSource = {
        last: () => this.#last,
        remember: () => {},
        readFile: async () => this.configured,
      };
      let needsReload = false;
      const reportComparison = (result: { needsReload: boolean }) => {
        needsReload = result.needsReload;
        later(() => handlers.compared?.(result));
      };
      const load = () => {
        if (!this.driver || !needsReload) return;
        this.district.hasPendingPromises = true;
        void loadDescription(this.driver, source, digest).then((refused) => {
          if (refused !== undefined) later(() => handlers.lost(refused, 'descriptionMismatch'));
        });
      };
      let matching: Driver | undefined;
      let counter = 0;
      const connect = () => {
        const { driver } = this;
        if (!driver) return;
        if (digestOf(driver.intersection) !== digest) reportComparison({ needsReload: true });
        else {
          matching = driver;
          const real = [REAL_LAMPS, ...(this.commands.hasRun ? [HAS_RUN] : [])];
          handlers.ready({
            boundMs: 0,
            features: [...FEATURES, ...(this.hasRealLamps ? real : [])],
            ...(this.commands.storeVersion && { storeVersion: this.commands.storeVersion }),
          });
        }
        handlers.shown(driver.lamps());
      };
      const command = (ticket: number | undefined, run: (to: Driver) => { refused?: string }) =>
        later(() => {
          counter += 1;
          if (!matching || matching !== this.driver) return;
          const { refused } = run(matching);
          if (refused !== undefined)
            later(() => handlers.refused(refused, parseRefusalCode(refused)));
          else if (ticket !== undefined) later(() => handlers.accepted(ticket));
        });
      loop.setTimeout(connect, 5);
      this.#connection = {
        shown: (lamps) => later(() => handlers.shown(lamps)),
        reconnect: () => {
          matching = undefined;
          if (needsReload) reportComparison({ needsReload: false });
          else later(() => handlers.lost('the driver closed the connection'));
          loop.setTimeout(connect, 50);
        },
      };
      return {
        show: ({ timelines, notAfterMs, ticket }) =>
          command(ticket, (to) => to.accept({ incarnation, counter, notAfterMs, timelines })),
        flash: ({ lamps, untilMs, ticket }) =>
          command(ticket, (to) => to.flash(node, { incarnation, counter, lamps, untilMs })),
        setStoreVersion: (storeVersion) => {
          if (matching && matching === this.driver)
            this.commands = { ...this.commands, storeVersion };
        },
        allowReload: () => later(load),
        leave: () => {},
        close: () => {},
      };
    };
}
