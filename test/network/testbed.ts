/**
 * Plays scenarios on a cluster. The cluster is healthy before each scenario and has to recover
 * after it, and the recorder checks the lamps in between.
 */
import { rmSync } from 'node:fs';
import { expect } from 'vitest';
import { random } from '../../simulation/district/random.ts';
import type { Kind } from './districts.ts';
import { HostCluster } from './host-cluster.ts';
import { machineMs, type Verdict } from './lamp-record.ts';
import { type Recovery, waitForRecovery } from './recovery.ts';
import { type Row, tableOf } from './recovery-table.ts';

interface Status {
  readonly groups: readonly { readonly view: readonly string[]; readonly leader: string | null }[];
  readonly nodes: readonly { readonly commit: number; readonly term: number }[];
}

/**
 * Heartbeats show the commit index of some moments ago, and rights of way are committed all the
 * time.
 */
const BEHIND_MAX = 3;

export class Testbed {
  readonly cluster: HostCluster;
  readonly rows: Row[] = [];
  /** A random number from 0 to 1, from the seed. */
  readonly random: () => number;
  readonly #seed: number;
  readonly #randomChoices: string[] = [];
  readonly #deaths = { all: 0, green: 0, amber: 0 };
  #verdict: Verdict | undefined;

  static async open(kind: Kind, seed: number): Promise<Testbed> {
    const cluster = await HostCluster.open(kind, seed);
    const testbed = new Testbed(cluster, seed);
    const sinceMs = machineMs();
    for (const node of cluster.nodes) cluster.start(node);
    try {
      testbed.addRow('founded', await waitForRecovery(cluster, cluster.nodes, sinceMs));
      await testbed.waitForGreens();
    } catch (error) {
      console.log(`all journals are kept in ${cluster.keep()}`);
      await cluster.close();
      throw error;
    }
    return testbed;
  }

  private constructor(cluster: HostCluster, seed: number) {
    this.cluster = cluster;
    this.#seed = seed;
    this.random = random(seed, 'network').next;
  }

  get leader(): string {
    const [first = ''] = this.cluster.nodes;
    const { leader } = this.cluster.watch(first);
    if (leader === undefined) throw new Error('a town that is well has a leader');
    return leader;
  }

  others(...nodes: readonly string[]): string[] {
    return this.cluster.nodes.filter((node) => !nodes.includes(node));
  }

  /** A random node. */
  get randomNode(): string {
    return this.cluster.nodes[Math.floor(this.random() * this.cluster.nodes.length)] as string;
  }

  /** Notes a random choice, to be printed if the scenario fails. */
  noteRandomChoice(what: string): void {
    this.#randomChoices.push(what);
  }

  addRow(what: string, recovery: Recovery, note?: string): void {
    this.rows.push({ what, recovery, ...(note !== undefined && { note }) });
  }

  /**
   * Only nodes on the same side can reach each other, or only these run. That decides which lamps
   * have to go on.
   */
  expectLampsOf(...sides: (readonly string[])[]): void {
    this.cluster.record.expectLampsOf(this.cluster.kind.goOn(sides));
  }

  /** Waits until these nodes form one cluster, and notes how long it took. */
  async expectRecovery(
    what: string,
    nodes: readonly string[],
    sinceMs: number,
    seen = nodes,
  ): Promise<void> {
    this.addRow(what, await waitForRecovery(this.cluster, nodes, sinceMs, seen));
  }

  /**
   * Ends the fault, and waits until all nodes form one cluster, as an observer sees it too, and all
   * lamps go on.
   */
  async heal(what: string): Promise<void> {
    const { cluster } = this;
    const sinceMs = machineMs();
    await cluster.network.heal();
    for (const node of cluster.nodes) {
      cluster.signal(node, 'SIGCONT');
      cluster.pipe(node).release();
      if (!cluster.isUp(node)) cluster.start(node);
    }
    await this.expectRecovery(what, cluster.nodes, sinceMs);
    await this.#waitForGreensIfDark();
    await this.expectStatus();
  }

  /** Plays a scenario on a healthy cluster, and checks what the lamps showed meanwhile. */
  async play(scenario: (testbed: Testbed) => Promise<void>): Promise<void> {
    const { cluster } = this;
    const sinceMs = machineMs();
    this.#randomChoices.length = 0;
    await this.#repair();
    try {
      await scenario(this);
      await this.#judge(sinceMs);
    } catch (error) {
      const drawn = this.#randomChoices.map((what) => `\n  ${what}`).join('');
      console.log(`seed ${this.#seed} drew:${drawn}\nall journals are kept in ${cluster.keep()}`);
      throw error;
    }
    expect(cluster.nodes.filter((node) => cluster.watch(node).errors.some(isOurs))).toEqual([]);
  }

  /**
   * Waits until every lamp has been green. From then on all lamps have to go on. The green has to
   * come from the node's present incarnation: one that lost its disk has to wait, and the greens
   * granted to the former one go on only until then.
   */
  async waitForGreens(): Promise<void> {
    const { cluster } = this;
    const follows = (node: string) =>
      !cluster.kind.isShared || cluster.watch(node).mode === 'following';
    await cluster.until(
      () => cluster.nodes.every(follows),
      () =>
        `nodes that follow rights: ${cluster.nodes.filter((node) => !follows(node)).join(', ')}`,
    );
    await cluster.green(cluster.nodes, machineMs());
    cluster.record.expectLampsOf(cluster.nodes);
  }

  async expectStatus(): Promise<void> {
    const { cluster } = this;
    const { groups, nodes } = (await cluster.observeStatus()) as Status;
    const commits = nodes.map(({ commit }) => commit);
    expect(groups).toHaveLength(1);
    expect(groups[0]?.view).toEqual([...cluster.nodes].sort());
    expect(groups[0]?.leader).toBe(this.leader);
    expect(Math.max(...commits) - Math.min(...commits)).toBeLessThanOrEqual(BEHIND_MAX);
  }

  async close(): Promise<void> {
    const { kind } = this.cluster;
    const title = `${kind.name}, seed ${this.#seed}`;
    if (this.rows.length > 0) console.log(`${tableOf(title, this.rows)}\n${this.#summary()}`);
    await this.cluster.close();
    rmSync(this.cluster.folder, { recursive: true, force: true });
  }

  /** A scenario that failed may leave faults behind. */
  async #repair(): Promise<void> {
    const { cluster } = this;
    await cluster.network.heal();
    for (const node of cluster.nodes) {
      cluster.signal(node, 'SIGCONT');
      cluster.pipe(node).release();
      if (!cluster.isUp(node)) cluster.start(node);
    }
    await waitForRecovery(cluster, cluster.nodes, machineMs());
    await this.#waitForGreensIfDark();
  }

  async #waitForGreensIfDark(): Promise<void> {
    if (this.cluster.record.expectsLampsOf(this.cluster.nodes)) return;
    await this.waitForGreens();
  }

  async #judge(sinceMs: number): Promise<void> {
    const { record } = this.cluster;
    const verdict = await record.judge(sinceMs);
    const { conflicts, cuts, overruns, gaps, deaths } = verdict;
    this.#verdict = verdict;
    this.#deaths.all += deaths.all;
    this.#deaths.green += deaths.green;
    this.#deaths.amber += deaths.amber;
    const none = { conflicts: [], cuts: [], overruns: [], gaps: [] };
    expect({ conflicts, cuts, overruns, gaps }).toEqual(none);
    expect(verdict.lines).toBeGreaterThan(0);
  }

  /**
   * How much the recorder has checked. Without it, an empty list of findings would mean nothing.
   */
  #summary(): string {
    const { greens = {}, agreed = 0 } = this.#verdict ?? {};
    const count = Object.values(greens).reduce((sum, more) => sum + more, 0);
    const { all, green, amber } = this.#deaths;
    const killed = `${all} groups lost their node, ${green} of them at green, ${amber} at amber`;
    return `${count} greens, ${agreed} of them held against what was agreed on; ${killed}`;
  }
}

/** An `error` line about the network is the normal effect of a fault. */
const isOurs = (message: string): boolean => /failed|assert/i.test(message);
