/**
 * Runs fault scenarios on a cluster. The cluster is healthy before each scenario and must recover
 * afterwards. `recorder.py` checks the lamp states shown during the scenario.
 */
import { expect } from 'vitest';
import { createRandom } from '../../simulation/district/random.ts';
import { removeFolder } from '../remove-folder.ts';
import type { DistrictVariant } from './districts.ts';
import { HostCluster } from './host-cluster.ts';
import { machineMs, type RecorderResult } from './lamp-record.ts';
import { type Recovery, waitForRecovery } from './recovery.ts';
import { formatRecoveryTable, type Row } from './recovery-table.ts';

interface Status {
  readonly groups: readonly { readonly view: readonly string[]; readonly leader: string | null }[];
  readonly nodes: readonly { readonly commit: number; readonly term: number }[];
}

/**
 * Maximum difference between the commit indexes that nodes report. They can differ because
 * heartbeats are slightly out of date and rights of way are committed continuously.
 */
const COMMIT_LAG_MAX = 3;
const STATUS_ATTEMPTS = 3;

/** Matches the transport's network error messages that contain the word "failed". */
const NETWORK_FAILURE = /(multicast to \S+ from \S+|TLS handshake with the district key) failed/;

export class Testbed {
  readonly cluster: HostCluster;
  readonly rows: Row[] = [];
  /** Returns a seeded random number between 0 and 1. */
  readonly random: () => number;
  readonly #seed: number;
  readonly #randomChoices: string[] = [];
  readonly #deaths = { all: 0, green: 0, amber: 0 };
  #recorderResult: RecorderResult | undefined;

  static async open(kind: DistrictVariant, seed: number): Promise<Testbed> {
    const cluster = await HostCluster.open(kind, seed);
    const testbed = new Testbed(cluster, seed);
    const sinceMs = machineMs();
    for (const node of cluster.nodes) cluster.start(node);
    try {
      testbed.addRow('cluster bootstrap', await waitForRecovery(cluster, cluster.nodes, sinceMs));
      await testbed.waitForGreens();
    } catch (error) {
      console.log(`journals saved in ${cluster.saveArtefacts()}`);
      await cluster.close();
      throw error;
    }
    return testbed;
  }

  private constructor(cluster: HostCluster, seed: number) {
    this.cluster = cluster;
    this.#seed = seed;
    this.random = createRandom(seed, 'network').next;
  }

  get leader(): string {
    const [first = ''] = this.cluster.nodes;
    const { leader } = this.cluster.watch(first);
    if (leader === undefined) throw new Error('expected the healthy cluster to have a leader');
    return leader;
  }

  others(...nodes: readonly string[]): string[] {
    return this.cluster.nodes.filter((node) => !nodes.includes(node));
  }

  /** A randomly chosen node. Each access makes a new choice. */
  get randomNode(): string {
    return this.cluster.nodes[Math.floor(this.random() * this.cluster.nodes.length)] as string;
  }

  /** Records a random choice, which is printed if the scenario fails. */
  noteRandomChoice(what: string): void {
    this.#randomChoices.push(what);
  }

  addRow(what: string, recovery: Recovery, note?: string): void {
    this.rows.push({ what, recovery, ...(note !== undefined && { note }) });
  }

  /**
   * Declares which nodes are running and can reach each other, one list per side of a partition.
   * This determines which lamps must keep cycling.
   */
  expectLampsOf(...sides: (readonly string[])[]): void {
    this.cluster.record.expectLampsOf(this.cluster.kind.nodesInService(sides));
  }

  /** Waits until the given nodes form one cluster, and records the recovery time. */
  async expectRecovery(
    what: string,
    nodes: readonly string[],
    sinceMs: number,
    seen = nodes,
  ): Promise<void> {
    this.addRow(what, await waitForRecovery(this.cluster, nodes, sinceMs, seen));
  }

  /**
   * Clears all faults, then waits until all nodes form one cluster and all lamps are cycling. Also
   * checks the status reported to an observer.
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

  /** Runs a scenario on a healthy cluster, then checks the lamp states recorded during it. */
  async run(scenario: (testbed: Testbed) => Promise<void>): Promise<void> {
    const { cluster } = this;
    const sinceMs = machineMs();
    this.#randomChoices.length = 0;
    await this.#repair();
    try {
      await scenario(this);
      await this.#checkLamps(sinceMs);
    } catch (error) {
      const choices = this.#randomChoices.map((what) => `\n  ${what}`).join('');
      console.log(
        `random choices for seed ${this.#seed}:${choices}\njournals saved in ${cluster.saveArtefacts()}`,
      );
      throw error;
    }
    expect(
      cluster.nodes.filter((node) => cluster.watch(node).errors.some(isInternalError)),
    ).toEqual([]);
  }

  /**
   * Waits until every node has shown a green since its last restart, and from then on requires all
   * signals to keep cycling. A node that has lost its disk must wait before it shows green, and the
   * rights of way granted before its restart expire during that wait.
   */
  async waitForGreens(): Promise<void> {
    const { cluster } = this;
    const follows = (node: string) =>
      !cluster.kind.isShared || cluster.watch(node).mode === 'following';
    await cluster.until(
      () => cluster.nodes.every(follows),
      () =>
        `holder mode "following" at ${cluster.nodes.filter((node) => !follows(node)).join(', ')}`,
    );
    await cluster.waitForGreen(cluster.nodes, machineMs());
    // That green may belong to the last sequence of the node's previous process.
    const listStarting = () => cluster.nodes.filter((node) => !cluster.watch(node).hasBegunStage);
    await cluster.until(
      () => cluster.kind.isShared || listStarting().length === 0,
      () => `a first stage at ${listStarting().join(', ')}`,
    );
    cluster.record.expectLampsOf(cluster.nodes);
  }

  async expectStatus(): Promise<void> {
    const { cluster } = this;
    const { groups, nodes } = await this.#observeStatus();
    const commits = nodes.map(({ commit }) => commit);
    expect(groups).toHaveLength(1);
    expect(groups[0]?.view).toEqual([...cluster.nodes].sort());
    expect(groups[0]?.leader).toBe(this.leader);
    expect(Math.max(...commits) - Math.min(...commits)).toBeLessThanOrEqual(COMMIT_LAG_MAX);
  }

  async close(): Promise<void> {
    const { kind } = this.cluster;
    const title = `${kind.name}, seed ${this.#seed}`;
    if (this.rows.length > 0)
      console.log(`${formatRecoveryTable(title, this.rows)}\n${this.#summary()}`);
    await this.cluster.close();
    await removeFolder(this.cluster.folder);
  }

  /** On a busy host, `status` may end before a node's heartbeat arrives, and reports commit 0. */
  async #observeStatus(attempts = STATUS_ATTEMPTS): Promise<Status> {
    const status = (await this.cluster.observeStatus()) as Status;
    const heard = status.nodes.filter(({ commit }) => commit > 0);
    if (heard.length >= this.cluster.nodes.length || attempts === 1) return status;
    return this.#observeStatus(attempts - 1);
  }

  /** Restores a healthy cluster, because a failed scenario may have left faults active. */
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

  async #checkLamps(sinceMs: number): Promise<void> {
    const { record } = this.cluster;
    const result = await record.check(sinceMs);
    const { conflicts, cuts, overruns, gaps, deaths } = result;
    this.#recorderResult = result;
    this.#deaths.all += deaths.all;
    this.#deaths.green += deaths.green;
    this.#deaths.amber += deaths.amber;
    const none = { conflicts: [], cuts: [], overruns: [], gaps: [] };
    expect({ conflicts, cuts, overruns, gaps }).toEqual(none);
    expect(result.lines).toBeGreaterThan(0);
  }

  /**
   * Summarises how much `recorder.py` has checked, to show that an empty list of violations is
   * meaningful.
   */
  #summary(): string {
    const { greens = {}, agreed = 0 } = this.#recorderResult ?? {};
    const count = Object.values(greens).reduce((sum, more) => sum + more, 0);
    const { all, green, amber } = this.#deaths;
    const killed = `${all} signal groups lost their node, ${green} during green, ${amber} during amber`;
    return `${count} greens, ${agreed} of them checked against their grants; ${killed}`;
  }
}

/**
 * Returns true if an `error` line indicates a bug. Network errors are an expected result of fault
 * injection.
 */
const isInternalError = (message: string): boolean =>
  /failed|assert/i.test(message.replace(NETWORK_FAILURE, ''));
