/**
 * Runs the leader's scheduler and the nodes' lamp timelines without a network or a lamp driver, and
 * records what the lamps show.
 */
import {
  apply,
  validateCommand,
} from '../../../../machines/district/replicated-state/apply-command.ts';
import {
  buildGrantedSequence,
  computeActualReleases,
  computePreemptionReleases,
  type LeaseholderView,
} from '../../../../machines/signals/shared-intersection/granted-greens.ts';
import { computeNextGrant } from '../../../../machines/signals/shared-intersection/next-grant.ts';
import {
  type Deadlines,
  updateDeadlines,
} from '../../../../machines/signals/shared-intersection/waiting-limit.ts';
import { isGreen, type Lamps } from '../../../../protocol/cabinet/lamp.ts';
import { createSafetyChecker } from '../../../../protocol/cabinet/lamp-safety-checker.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import type { ShowLampsRequest } from '../../../../protocol/district/events/requests.ts';
import type { Command, State } from '../../../../protocol/district/log/log-commands.ts';
import type { Plan } from '../../../../protocol/district/plan.ts';
import { nodesOf } from '../../../../protocol/district/queries.ts';
import { timescale, timing } from './four-node-intersection.ts';

type Timelines = ShowLampsRequest['timelines'];
const STEP_MS = 1_000;

export class ScheduledLamps {
  nowMs = 0;
  availableNodes: readonly string[];
  /** The nodes that have no estimate of the leader's clock. */
  unsynchronised: readonly string[] = [];
  walks: readonly string[] = [];
  /** The signal group for which a preemption is active. */
  preempted: string | undefined;
  /** The reasons why the replicated state rejected commands. */
  readonly rejections: string[] = [];
  readonly #intersection: Intersection;
  readonly #shown: { t: number; lamps: Lamps }[] = [];
  readonly #timelines = new Map<string, Timelines>();
  #state: State;
  #deadlines: Deadlines = {};

  constructor(intersection: Intersection, plan?: Plan) {
    const nodes = nodesOf(intersection);
    this.#intersection = intersection;
    this.availableNodes = nodes;
    this.#state = {
      voters: [],
      members: nodes.map((node) => ({ node, store: node, intersection, links: [] })),
      entered: nodes.map((node) => ({ node, incarnation: 1 })),
      timescales: [timescale(1)],
      ...(plan && { plan }),
    };
  }

  run(seconds: number): this {
    const untilMs = this.nowMs + seconds * 1000;
    for (; this.nowMs < untilMs; this.nowMs += STEP_MS) {
      for (const node of nodesOf(this.#intersection)) this.#release(node);
      this.#schedule();
      for (const node of nodesOf(this.#intersection)) this.#show(this.#viewOf(node));
      this.#record();
    }
    return this;
  }

  /** Returns the completed greens of a signal group, in seconds. */
  greensOf(group: string): { fromS: number; untilS: number }[] {
    const edgesS = this.#shown
      .filter(({ lamps }, k) => isGreen(lamps[group]) !== isGreen(this.#shown[k - 1]?.lamps[group]))
      .map(({ t }) => Math.round(t) / 1000);
    return edgesS.flatMap((untilS, k) => (k % 2 ? [{ fromS: edgesS[k - 1] ?? 0, untilS }] : []));
  }

  lampOf(group: string) {
    return this.#shown.at(-1)?.lamps[group];
  }

  /** Returns the rejected commands and the violations that the lamp safety checker finds. */
  problems(): string[] {
    const checker = createSafetyChecker([this.#intersection]);
    for (const shown of this.#shown) checker.see({ ...shown, intersection: this.#intersection.id });
    return [
      ...this.rejections,
      ...checker.verdict().unsafe.map((one) => `${one.t}: ${one.message}`),
    ];
  }

  /** Returns false if the command is rejected. */
  #commit(command: Command): boolean {
    const problems = validateCommand(this.#state, command);
    this.rejections.push(...problems.map((problem) => `${this.nowMs}: ${problem}`));
    this.#state = apply(this.#state, command);
    return problems.length === 0;
  }

  #viewOf(id: string): LeaseholderView {
    const estimate = { term: 1, offsetMs: 0, boundMs: 0, takenMs: this.nowMs, isOwn: true };
    return {
      id,
      timing,
      intersection: this.#intersection,
      state: this.#state,
      estimates: this.unsynchronised.includes(id) ? [] : [estimate],
      lampBoundMs: 0,
      pendingReleases: [],
    };
  }

  #release(node: string): void {
    const { preempted: group, nowMs } = this;
    if (group === undefined) return;
    const pendingReleases = computePreemptionReleases(
      this.#viewOf(node),
      { id: group, group },
      nowMs,
    );
    const view = { ...this.#viewOf(node), pendingReleases };
    const intersection = this.#intersection.id;
    for (const release of computeActualReleases(view, this.#show(view))) {
      this.#commit({ kind: 'right.release', intersection, node, incarnation: 1, ...release });
    }
  }

  #schedule(): void {
    const { nowMs, availableNodes, walks, preempted: group } = this;
    const present = Object.fromEntries(nodesOf(this.#intersection).map((node) => [node, nowMs]));
    const caller = group === undefined ? undefined : { id: group, group, isReleaseOverdue: false };
    for (let count = 0; count < 50; count += 1) {
      const view = { state: this.#state, timing, nowMs, present, availableNodes };
      const deadlines = updateDeadlines(view, this.#intersection, {
        before: this.#deadlines,
        walks,
      });
      this.#deadlines = deadlines;
      const grant = computeNextGrant(view, this.#intersection, { caller, walks, deadlines });
      if (!grant || !this.#commit(grant)) return;
    }
    this.rejections.push(`endless grants at ${nowMs} ms`);
  }

  #show(view: LeaseholderView): Timelines {
    const accepted = this.#timelines.get(view.id) ?? null;
    const sequence = buildGrantedSequence(view, this.nowMs, { accepted, litMs: this.nowMs + 1 });
    this.#timelines.set(view.id, sequence?.timelines ?? {});
    return sequence?.timelines ?? {};
  }

  /** Records the lamp states from now until the next step. */
  #record(): void {
    const timelines = [...this.#timelines.values()].flatMap((one) => Object.entries(one));
    const changesMs = timelines
      .flatMap(([, steps]) => steps.map(({ untilMs }) => untilMs))
      .filter((atMs) => atMs > this.nowMs && atMs < this.nowMs + STEP_MS);
    for (const t of [...new Set([this.nowMs, ...changesMs])].sort((a, b) => a - b)) {
      const lamps: Lamps = Object.fromEntries(
        timelines.map(([id, steps]) => [
          id,
          steps.find(({ untilMs }) => untilMs > t)?.lamp ?? 'red',
        ]),
      );
      this.#shown.push({ t, lamps });
    }
    this.walks = this.walks.filter((group) => this.lampOf(group) !== 'green');
  }
}
