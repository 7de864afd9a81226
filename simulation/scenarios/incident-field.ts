/**
 * A simulated district as its technicians see it: boards, cables and memory cards. Every action
 * also tells the rule checker what has happened to the commands on a board.
 */
import { readQuorumStatus } from '../../actors/district/node/roster-view.ts';
import { assert } from '../../protocol/assert.ts';
import type { MessageAuthenticator } from '../../protocol/cluster/message-authentication.ts';
import { digestOf } from '../../protocol/digest.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { intersectionOf, nodesOf } from '../../protocol/district/queries.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import type { VoterStatus } from '../../protocol/quorum-status.ts';
import { type Holdings, listCurrent } from '../checks/command-ledger.ts';
import type { InvariantName } from '../checks/invariants.ts';
import { type Finding, RuleChecker } from '../checks/rule-invariants.ts';
import type { DiskImage, StoreLoss } from '../district/simulated-disk.ts';
import type { SimulatedNode } from '../district/simulated-node.ts';
import {
  createSimulation,
  type Simulation,
  type SimulationOptions,
} from '../district/simulation.ts';
import { createFieldKeys, type FieldKeys, type KeyScheme } from './incident-keys.ts';
import { falsifyDescription } from './maintenance.ts';
import type { OperatorTools } from './operator-tools.ts';

export interface FieldOptions extends Omit<SimulationOptions, 'district' | 'seal' | 'shown'> {
  readonly district: District;
  readonly tools: OperatorTools;
  readonly keys: KeyScheme;
}

export interface Board {
  /** `waiting` has the option `waitForDistrict`. `alone` bootstraps a cluster of its own. */
  readonly start: 'waiting' | 'alone' | 'plain';
  /** True if the file lacks a conflict. Otherwise it is the approved file before all changes. */
  readonly isWrong?: boolean;
  /** A `foreign` key is valid, but not in this district. By default, the board has its own. */
  readonly key?: 'none' | 'foreign';
  /** Set if the board is the old one, which has kept its keys but cannot use its store. */
  readonly loss?: StoreLoss;
}

export interface CardImage {
  readonly node: string;
  readonly disk: DiskImage;
  /** The key file and the key records. */
  readonly seal: MessageAuthenticator | undefined;
  readonly holdings: Holdings;
}

/** Ends a script when an invariant has been violated, because virtual time then stands still. */
export class ViolationError extends Error {}

const POLL_INTERVAL_MS = 100;

export class Field {
  readonly simulation: Simulation;
  readonly rule: RuleChecker;
  readonly tools: OperatorTools;
  readonly keys: FieldKeys | undefined;
  /** The nodes that have been installed so far. */
  nodes: readonly string[] = [];
  /** The images that were taken of memory cards, oldest first. */
  images: readonly CardImage[] = [];
  /** The commands that every board held when the current incident began. */
  common: Holdings = new Set();
  #sides: string[][] = [];
  #idCount = 0;

  constructor({ tools, keys, ...options }: FieldOptions) {
    const { name, intersections } = options.district;
    this.tools = tools;
    this.keys = createFieldKeys(keys, tools, name);
    this.rule = new RuleChecker({
      cabinets: new Map(
        intersections.map((one) => [one.id, { node: nodesOf(one)[0] ?? '', file: digestOf(one) }]),
      ),
      now: () => this.simulation.now(),
      readReport: (id) => {
        const { description, alarms, observed } = this.simulation.node(id);
        const plan = observed.replica()?.state.plan?.id;
        return { description: digestOf(description ?? null), plan, alarms };
      },
      violate: ({ invariant, node, message }) =>
        this.simulation.invariants.violate(invariant, node, message),
    });
    this.simulation = createSimulation({
      ...options,
      shown: (observation) => this.rule.onLamps(observation),
    });
  }

  /** Returns an id that is unique in the run. */
  createId(prefix: string): string {
    this.#idCount += 1;
    return `${prefix}-${this.#idCount}`;
  }

  /** Returns a node's intersection as the approved file describes it. */
  intersectionOf(node: string): Intersection {
    const intersection = intersectionOf(this.simulation.district, node);
    assert(intersection, `${node} has no intersection`);
    return intersection;
  }

  listOthers(nodes: readonly string[]): string[] {
    return this.nodes.filter((node) => !nodes.includes(node));
  }

  /** Returns the voters, as `greenwave status` shows them on the first node. */
  listVoters(): readonly VoterStatus[] {
    const status = readQuorumStatus(this.simulation.node(this.nodes[0] ?? '').getSnapshot);
    return status?.voters ?? [];
  }

  /** True if these nodes are a majority of the voters. */
  hasMajority(nodes: readonly string[]): boolean {
    const voters = this.listVoters();
    return 2 * voters.filter(({ node }) => nodes.includes(node)).length > voters.length;
  }

  /** Lets time pass. Like every method that waits, it throws a `ViolationError` after a violation. */
  async wait(durationMs: number): Promise<void> {
    await this.simulation.runFor(durationMs);
    if (this.simulation.violations.length > 0) throw new ViolationError();
  }

  /** Waits until a condition holds, and returns false if it does not within `limitMs`. */
  async waitUntil(condition: () => boolean, limitMs: number, intervalMs = POLL_INTERVAL_MS) {
    const untilMs = this.simulation.now() + limitMs;
    while (!condition() && this.simulation.now() < untilMs) await this.wait(intervalMs);
    return condition();
  }

  fail(invariant: InvariantName, node: string, message: string): never {
    this.simulation.invariants.violate(invariant, node, message);
    throw new ViolationError();
  }

  failIfFound(finding: Finding | undefined): void {
    if (finding) this.fail(finding.invariant, finding.node, finding.message);
  }

  /** Disconnects these nodes from all others, until `reconnect`. */
  disconnect(nodes: readonly string[]): void {
    this.#sides.push([...nodes]);
    this.simulation.partition(this.#sides);
  }

  reconnect(): void {
    this.#sides = [];
    this.simulation.heal();
  }

  /** Starts an observer on the network of a node. */
  startObserver(beside: string, seal: MessageAuthenticator | undefined): SimulatedNode {
    const id = this.createId('operator');
    const side = this.#sides.find((nodes) => nodes.includes(beside));
    side?.push(id);
    if (side) this.simulation.partition(this.#sides);
    return this.simulation.startObserver(id, seal);
  }

  switchOff(nodes: readonly string[]): void {
    for (const node of nodes) this.simulation.kill(node);
  }

  switchOn(nodes: readonly string[]): void {
    for (const node of nodes) this.simulation.restart(node);
  }

  /** Puts a description into the file of its node, which reads it when it next starts. */
  copyFile(node: string, description: Intersection, expect = this.nodes.length): void {
    const { district } = this.simulation;
    const intersections = district.intersections.map((one) =>
      one.id === description.id ? description : one,
    );
    this.simulation.node(node).file = { ...district, expect, intersections };
  }

  /** Gives a board a valid key file and an empty state directory, from its next start on. */
  installKey(node: string): void {
    this.simulation.node(node).seal = this.keys?.loadBoardKey(node);
  }

  /** Starts a node on an empty board. */
  install(node: string, { start, isWrong = false, key, loss }: Board): void {
    const { rule, simulation } = this;
    const own = this.intersectionOf(node);
    if (!this.nodes.includes(node)) this.nodes = [...this.nodes, node];
    simulation.kill(node);
    this.copyFile(node, isWrong ? falsifyDescription(own) : own, start === 'alone' ? 1 : undefined);
    if (key === 'none') simulation.node(node).seal = undefined;
    else if (key === 'foreign') simulation.node(node).seal = this.keys?.loadForeignKey(node);
    else if (!loss) this.installKey(node);
    simulation.node(node).waitsForDistrict = start === 'waiting';
    simulation.node(node).setDiskFull(false);
    if (start === 'waiting') rule.waiting.set(node, this.common);
    else rule.waiting.delete(node);
    const changes = listCurrent(this.common, { kind: 'description', intersection: own.id });
    if (start === 'alone' && isWrong && changes.length === 0) rule.disputed.add(node);
    rule.retired.delete(node);
    rule.installedMs.set(node, simulation.now());
    rule.ledger.replace(node);
    simulation.restart(node, { wipe: true, cause: loss });
  }

  /** Stops a node, and runs `greenwave recover` on its store. */
  recover(node: string): void {
    this.simulation.kill(node);
    this.simulation
      .node(node)
      .disk.rewrite(
        (stored, store) => this.tools.buildRecoveredStore(stored, { node, store }).puts,
      );
  }

  /** Copies the memory card of a node. A write that a crash has interrupted is lost. */
  copyCard(node: string): CardImage {
    const { disk, seal } = this.simulation.node(node);
    return { node, disk: disk.copy(), seal, holdings: this.rule.ledger.heldBy([node]) };
  }

  /** Stops a node, and gives it this memory card. */
  insertCard({ node, disk, seal, holdings }: CardImage): void {
    this.simulation.kill(node);
    this.simulation.node(node).disk.restore(disk);
    this.simulation.node(node).seal = seal;
    this.rule.ledger.replace(node, holdings);
  }

  takeImage(node: string): void {
    this.images = [...this.images, this.copyCard(node)];
  }

  /** Stops a node, and replaces its memory card with an outdated image. */
  restore(image: CardImage): void {
    this.insertCard(image);
    this.simulation.invariants.restoredStores.add(image.disk.storeId);
  }
}
