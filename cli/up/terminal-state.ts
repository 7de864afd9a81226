/**
 * Holds the data that the terminal display of `greenwave up` shows: the district's current state,
 * and the counters and safety violations for the final summary. The state is computed by the same
 * reducer as in the web UI (`visualizer/model/apply-line.ts`).
 */

import { isGreen, LAMP_NAMES, type Lamp } from '../../protocol/cabinet/lamp.ts';
import { admitsTraffic } from '../../protocol/cabinet/lamp-history.ts';
import {
  createSafetyChecker,
  type SafetyViolation,
} from '../../protocol/cabinet/lamp-safety-checker.ts';
import type { AlarmRow } from '../../protocol/district/alarms/alarm-summary.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import type { Fact } from '../../protocol/district/events/event.ts';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import type { TrafficRecord } from '../../protocol/district/journal/traffic-lines.ts';
import { createWaitingLimitChecker } from '../../protocol/district/journal/waiting-limit-checker.ts';
import { withLabels } from '../../protocol/district/numbers.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { listAlarmRows } from '../../visualizer/model/alarm-rows.ts';
import { applyLine } from '../../visualizer/model/apply-line.ts';
import { isNewEntry } from '../../visualizer/model/clusters.ts';
import {
  createEmptyView,
  createNodeView,
  type DistrictView,
  extractStreets,
  type NodeView,
} from '../../visualizer/model/district-view.ts';
import { type ChildExit, isGracefulExit } from './child-process.ts';
import { describeWait } from './first-green.ts';

/** Maximum number of exceeded waiting limits that the summary lists. */
const LONG_WAITS_MAX = 1000;

export interface Summary {
  readonly seconds: number;
  readonly nodes: number;
  readonly nodesUp: number;
  readonly leader: string | null;
  readonly term: number;
  readonly commit: number;
  readonly leaderChanges: number;
  readonly largestView: number;
  readonly lampLines: number;
  readonly refused: number;
  /** The journal lines of the kind `error` that are not injected faults. Only the journal has this. */
  readonly errors: number;
  readonly unsafe: readonly SafetyViolation[];
}

/** Statistics of the simulated traffic, for the summary of a run. */
export interface TrafficSummary {
  /** Name of the traffic simulator. */
  readonly by: string;
  readonly perHour: number;
  readonly came: number;
  readonly left: number;
  readonly inside: number;
  readonly outside: number;
  /** Mean delay in seconds of the vehicles that have left the network, or null if none has left. */
  readonly meanDelayS: number | null;
}

export class TerminalState {
  readonly district: District;
  /**
   * The most recent journal line with traffic statistics. It is stored separately because the
   * district model discards these statistics unless the journal includes road geometry, and SUMO
   * runs do not record the geometry.
   */
  traffic: TrafficRecord | undefined;
  /** The last line that repeated an entry, as a node does that has restarted or catches up. */
  repeatedEntry: JournalLine | undefined;
  readonly #view: DistrictView;
  readonly #safetyChecker;
  readonly #waitChecker;
  readonly #longWaits: SafetyViolation[] = [];
  #unendedGreens: SafetyViolation[] = [];
  readonly #startedMs = performance.now();
  /** The intersections that have not shown a green yet. */
  readonly #awaitingGreen: Map<string, Intersection>;
  /** The last exit of each process that has not been started again. */
  readonly #exits = new Map<string, ChildExit>();
  readonly #elections = new Set<string>();
  #lastElection: { readonly leader: string; readonly term: number } | undefined;
  #largestView = 0;
  /** The highest commit index. The view forgets that of a node whose process has ended. */
  #commit = 0;
  #lampLines = 0;
  #refused = 0;
  #errors = 0;
  #isStopping = false;

  constructor(district: District) {
    this.district = district;
    this.#safetyChecker = createSafetyChecker(withLabels(district));
    this.#waitChecker = createWaitingLimitChecker(district.intersections, { seesFrames: false });
    this.#awaitingGreen = new Map(district.intersections.map((one) => [one.id, one]));
    this.#view = createEmptyView(district.name, extractStreets(district));
  }

  /**
   * The nodes in the district file, which run on this machine. Excludes other nodes that joined the
   * cluster.
   */
  get nodes(): NodeView[] {
    return this.district.intersections
      .flatMap(nodesOf)
      .flatMap((node) => this.#view.nodes.get(node) ?? []);
  }

  /** Like `nodes`, but with the exits during the shutdown, which the journal does not record. */
  get displayedNodes(): NodeView[] {
    return this.nodes.map((node) => {
      const exit = this.#exits.get(node.node);
      if (!exit) return node;
      const ended = createNodeView(node.node, node.intersection);
      return { ...ended, standing: 'down', hasStopped: isGracefulExit(exit) };
    });
  }

  lampsOf(intersection: string): readonly Lamp[] {
    return Object.values(this.#view.intersections.get(intersection)?.lamps ?? {});
  }

  /** Returns no alarms during the shutdown, in which the nodes report each other's departure. */
  listAlarms(): AlarmRow[] {
    return this.#isStopping ? [] : listAlarmRows(this.#view);
  }

  /** Says what the signals wait for. Returns undefined once each intersection has shown a green. */
  describeWait(): string | undefined {
    if (this.#isStopping) return undefined;
    const pending = [...this.#awaitingGreen.values()].map((one) => ({
      id: one.id,
      hasLamps: this.lampsOf(one.id).length > 0,
      nodes: nodesOf(one).flatMap((node) => this.#view.nodes.get(node) ?? []),
    }));
    return describeWait(pending, this.district.intersections.length);
  }

  applyLine(line: JournalLine): void {
    const event = line.kind === 'fact' ? line.event : undefined;
    if (event?.type === 'replica.committed' && !isNewEntry(this.#view, line.node, event))
      this.repeatedEntry = line;
    applyLine(this.#view, line);
    this.#commit = Math.max(this.#commit, this.#view.nodes.get(line.node)?.commit ?? 0);
    switch (line.kind) {
      case 'lamps':
        this.#lampLines += 1;
        if (Object.values(line.lamps).some(isGreen)) this.#awaitingGreen.delete(line.intersection);
        this.#safetyChecker.see(line);
        this.#recordWaits(this.#waitChecker.seeLamps(line));
        return;
      case 'fact':
        this.#count(line.node, line.event);
        this.#recordWaits(this.#waitChecker.seeEvent(line.node, line.event, line.t));
        return;
      case 'activity':
        this.#recordWaits(this.#waitChecker.seeActivity(line));
        return;
      case 'process':
        if (line.standing === 'started') this.#exits.delete(line.node);
        return;
      case 'refused':
        this.#refused += 1;
        return;
      case 'error':
        // The journal records injected faults as errors from a pseudo-node named `city`. Exclude
        // them from the error count.
        if (line.node !== 'city') this.#errors += 1;
        return;
      case 'traffic':
        this.traffic = line;
        return;
    }
  }

  recordExit(exit: ChildExit): void {
    this.#exits.set(exit.name, exit);
  }

  /** Stops counting elections, because a leader that shuts down hands over to another node. */
  beginShutdown(): void {
    this.#isStopping = true;
  }

  /** Records the signals that still let traffic proceed. Call it when the lamp driver has exited. */
  checkLastLamps(): void {
    this.#unendedGreens = [...this.#view.intersections].flatMap(
      ([intersection, { lamps = {} }]) => {
        // Flashing amber is a display in which a driver may stop.
        const lit = Object.entries(lamps)
          .filter(([, lamp]) => admitsTraffic(lamp) && lamp !== 'flashingAmber')
          .map(([group, lamp]) => `${group} ${LAMP_NAMES[lamp]}`);
        const message = `the lamp driver ended before its signals were red: ${lit.join(', ')}`;
        return lit.length > 0 ? [{ t: Date.now(), intersection, message }] : [];
      },
    );
  }

  /**
   * True if all running nodes list each other as members and follow the same leader. False during
   * the shutdown, in which the remaining nodes agree again after each departure.
   */
  isConverged(): boolean {
    if (this.#isStopping) return false;
    const running = this.nodes.filter(isRunning);
    const [first] = running;
    return (
      first?.leader !== undefined &&
      running.every(
        ({ leader, view }) => leader === first.leader && view.size === running.length - 1,
      )
    );
  }

  summary(): Summary {
    const { nodes } = this;
    return {
      seconds: Math.round((performance.now() - this.#startedMs) / 100) / 10,
      nodes: nodes.length,
      nodesUp: nodes.filter(isRunning).length,
      leader: this.#lastElection?.leader ?? null,
      term: this.#lastElection?.term ?? 0,
      commit: this.#commit,
      leaderChanges: Math.max(0, this.#elections.size - 1),
      largestView: this.#largestView,
      lampLines: this.#lampLines,
      refused: this.#refused,
      errors: this.#errors,
      unsafe: [...this.#safetyChecker.verdict().unsafe, ...this.#longWaits, ...this.#unendedGreens],
    };
  }

  #recordWaits(waits: readonly SafetyViolation[]): void {
    if (this.#longWaits.length < LONG_WAITS_MAX) this.#longWaits.push(...waits);
  }

  #count(node: string, event: Fact): void {
    if (event.type === 'membership.joined') {
      const { size = 0 } = this.#view.nodes.get(node)?.view ?? {};
      this.#largestView = Math.max(this.#largestView, size + 1);
    }
    if (event.type !== 'election.elected' || this.#isStopping) return;
    const { leader, term } = event;
    this.#elections.add(`${term} ${leader}`);
    if (term > (this.#lastElection?.term ?? 0)) this.#lastElection = { leader, term };
  }
}

/** True if the node's process exists, even if it is paused. */
export const isRunning = ({ standing: status }: NodeView): boolean =>
  status === 'up' || status === 'stalled';

/** Formats the summary that ends the journal of `greenwave up`. */
export const formatSummaryLine = ({ unsafe, ...summary }: Summary): string => {
  const common = { t: Date.now(), node: 'up', kind: 'summary' };
  return JSON.stringify({ ...common, ...summary, unsafe: unsafe.length, findings: unsafe });
};
