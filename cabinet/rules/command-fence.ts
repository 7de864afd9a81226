/**
 * Determines which node commands a signal group, and rejects stale commands. A paused process that
 * has been replaced by a newer incarnation may resume and keep sending commands. The incarnation
 * and counter act as a fencing token that identifies those commands as stale (sequencers, Burrows
 * 2006).
 */

import type { LampsSequence } from '../../protocol/cabinet/lamp-driver-lines.ts';
import { isNewerSequence, type LastSequence } from '../../protocol/cluster/incarnation.ts';
import type { Intersection } from '../../protocol/district/district.ts';

/**
 * Sentinel value for the command counter of a node incarnation that has shut down. No command can
 * have a higher counter, so all later commands from that incarnation are rejected.
 */
const LEFT_COUNTER = Number.MAX_SAFE_INTEGER;

type FencedCommand = Pick<LampsSequence, 'incarnation' | 'counter' | 'timelines'>;

/** Called with the incarnation of every accepted command. */
type IncarnationListener = (node: string, incarnation: number) => void;

/** Returns the id of the node that controls a signal group. */
export const commanderOf = ({ node, nodes }: Intersection, group: string): string | undefined =>
  node ?? (nodes && Object.hasOwn(nodes, group) ? nodes[group] : undefined);

export class CommandFence {
  readonly #intersection: Intersection;
  readonly #fences = new Map<string, LastSequence>();
  readonly #onIncarnation: IncarnationListener;

  constructor(intersection: Intersection, onIncarnation: IncarnationListener = () => {}) {
    this.#intersection = intersection;
    this.#onIncarnation = onIncarnation;
  }

  /** Fences off every incarnation before those that an earlier run of the driver has accepted. */
  restore(incarnations: Readonly<Record<string, number>>): void {
    for (const [node, incarnation] of Object.entries(incarnations)) {
      const fence = { incarnation, counter: 0 };
      if (this.checkStale(node, fence) === undefined) this.#fences.set(node, fence);
    }
  }

  /**
   * Returns the fencing token of the last command accepted from `node`, or undefined if there is
   * none.
   */
  lastAcceptedFrom(node: string): LastSequence | undefined {
    return this.#fences.get(node);
  }

  /** Returns the reason for rejecting a command, or undefined if it is acceptable. */
  validate(command: FencedCommand): string | undefined {
    const commandedGroups = Object.keys(command.timelines);
    const groups = this.#intersection.groups.map(({ id }) => id);
    const unknown = commandedGroups.find((id) => !groups.includes(id));
    if (unknown !== undefined) return `unknown signal group ${unknown}`;
    const node = this.#findCommander(command);
    const otherNodeGroup = commandedGroups.find(
      (id) => commanderOf(this.#intersection, id) !== node,
    );
    if (otherNodeGroup !== undefined || node === undefined) {
      return `signal groups ${commandedGroups[0]} and ${otherNodeGroup} are commanded by different nodes`;
    }
    const missing = groups.find(
      (id) => commanderOf(this.#intersection, id) === node && !commandedGroups.includes(id),
    );
    if (missing !== undefined)
      return `${missing}: timeline is missing, although ${node} commands this signal group`;
    return this.checkStale(node, command);
  }

  /**
   * Returns a rejection reason if the command is not newer than the last one accepted from `node`,
   * otherwise undefined.
   */
  checkStale(node: string, command: LastSequence): string | undefined {
    const fence = this.#fences.get(node);
    if (fence && !isNewerSequence(command, fence)) {
      const last =
        fence.counter === LEFT_COUNTER
          ? `the leave message of incarnation ${fence.incarnation}`
          : formatToken(fence);
      return `stale command from ${node}: ${formatToken(command)} is not newer than ${last}`;
    }
    return undefined;
  }

  /** Records an accepted command, so that only newer commands are accepted afterwards. */
  recordAccepted(command: FencedCommand): void {
    const node = this.#findCommander(command);
    if (node !== undefined) this.advance(node, command);
  }

  /**
   * Advances the fencing token of `node`, so that only newer commands from that node are accepted.
   */
  advance(node: string, { incarnation, counter }: LastSequence): void {
    this.#fences.set(node, { incarnation, counter });
    this.#onIncarnation(node, incarnation);
  }

  /** Rejects all further commands from this incarnation of `node`. */
  recordLeave(node: string, incarnation: number): void {
    const fence = { incarnation, counter: LEFT_COUNTER };
    const current = this.#fences.get(node);
    if (!current || isNewerSequence(fence, current)) this.#fences.set(node, fence);
  }

  #findCommander({ timelines }: FencedCommand): string | undefined {
    const [group] = Object.keys(timelines);
    return group === undefined ? undefined : commanderOf(this.#intersection, group);
  }
}

const formatToken = ({ incarnation, counter }: LastSequence): string => `${incarnation}.${counter}`;
