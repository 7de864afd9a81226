/**
 * Carries out a member's part of a deploy: it reports its version to the leader, and as the leader it
 * follows `decideRollout` of `machines/cluster/replicated-actor/rollout.ts`.
 */
import type { Clock } from '../../actors/bus/clock.ts';
import { decideRollout } from '../../machines/cluster/replicated-actor/rollout.ts';
import type { VersionReport } from '../../protocol/cluster/replicated-actor.ts';
import { lan } from '../../protocol/cluster/timing.ts';
import type { Connection } from './member-connection.ts';

const INTERVAL_MS = lan().retryMs;
const REPORT_LIFETIME_MS = 3 * INTERVAL_MS;

interface Options {
  readonly id: string;
  readonly version: string;
  readonly clock: Clock;
  readonly connection: Pick<Connection, 'send' | 'listVoters' | 'stepDown'>;
  readonly onError: (message: string) => void;
}

const nameVersion = (version = ''): string => (version ? `version ${version}` : 'no version');

export class Rollout {
  readonly #options: Options;
  readonly #reports = new Map<string, VersionReport & { readonly at: number }>();
  #versions: readonly string[] = [];
  #incompatibility: string | undefined;
  /** Why the machine did not start when this member led. It holds for the life of the process. */
  #failure: string | undefined;
  #leader: string | null = null;
  /** Set while this member leads, and has not started the machine. */
  #startMachine: (() => void) | undefined;
  #timer: unknown;

  constructor(options: Options) {
    this.#options = options;
  }

  /** Why this member cannot run the committed state, if it cannot. */
  get incompatibility(): string | undefined {
    return this.#incompatibility;
  }

  /** Why this member's events must wait, if they must. An earlier version might ignore them. */
  get reasonToWait(): string | undefined {
    const { version } = this.#options;
    if (this.#versions.length === 0 || this.#versions.includes(version)) return undefined;
    return `this member has ${nameVersion(version)}, and its events wait while the cluster has ${nameVersion(this.#versions.at(-1))}; deploy the same machine to a majority of the voters`;
  }

  /** @param startMachine Given if this member leads. It is called once the member may run the machine. */
  changeLeader(leader: string | null, startMachine?: () => void): void {
    this.#leader = leader;
    this.#startMachine = startMachine;
    this.stop();
    this.#update();
  }

  recordState(versions: readonly string[], obstacle: string | undefined): void {
    const incompatibility = this.#failure ?? obstacle;
    const { id, onError } = this.#options;
    const hasChanged =
      versions.at(-1) !== this.#versions.at(-1) ||
      (incompatibility === undefined) !== (this.#incompatibility === undefined);
    this.#versions = versions;
    this.#incompatibility = incompatibility;
    if (!hasChanged) return;
    if (incompatibility !== undefined) onError(`${id} only stores and votes: ${incompatibility}`);
    this.#update();
  }

  recordFailure(reason: string): void {
    this.#failure = reason;
    this.recordState(this.#versions, reason);
  }

  /** @param report Undefined if the member has left, and may return with another version. */
  recordReport(node: string, report: VersionReport | undefined): void {
    if (!report) return void this.#reports.delete(node);
    this.#reports.set(node, { ...report, at: this.#options.clock.now() });
    if (this.#isLeader) this.#update();
  }

  stop(): void {
    this.#options.clock.clearTimeout(this.#timer);
    this.#timer = undefined;
  }

  get #isLeader(): boolean {
    return this.#leader === this.#options.id;
  }

  /** @param mayTransfer True after an interval, in which the other members' reports have arrived. */
  #update({ mayTransfer = false } = {}): void {
    const { version, clock, connection } = this.#options;
    const report = { version, canRun: this.#incompatibility === undefined };
    const differs = !report.canRun || version !== (this.#versions.at(-1) ?? version);
    if (this.#leader === null) return;
    if (this.#isLeader) this.#lead(report, { mayTransfer });
    else if (differs) connection.send({ type: 'replica.report', ...report }, this.#leader);
    if (!differs && !(this.#isLeader && this.#reports.size > 0)) return;
    this.#timer ??= clock.setTimeout(() => {
      this.#timer = undefined;
      this.#update({ mayTransfer: true });
    }, INTERVAL_MS);
  }

  #lead(own: VersionReport, { mayTransfer }: { mayTransfer: boolean }): void {
    const { id, clock, connection } = this.#options;
    for (const [node, { at }] of this.#reports)
      if (clock.now() - at > REPORT_LIFETIME_MS) this.#reports.delete(node);
    const decision = decideRollout({
      leader: { node: id, ...own },
      versions: this.#versions,
      voters: connection
        .listVoters()
        .map((one) => ({ ...one, report: this.#reports.get(one.node) })),
    });
    if (decision === 'run') {
      const startMachine = this.#startMachine;
      this.#startMachine = undefined;
      startMachine?.();
    } else if (mayTransfer && decision.successors.length > 0)
      connection.stepDown(decision.successors);
  }
}
