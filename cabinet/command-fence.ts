/**
 * Determines which node commands a signal group, and rejects stale commands. A paused process that
 * has been replaced by a newer incarnation may resume and keep sending commands. The incarnation
 * and counter act as a fencing token that identifies those commands as stale (sequencers, Burrows
 * 2006).
 */

import type { LampsSequence } from '../protocol/cabinet/lamp-driver-lines.ts';
import { isLater, type LastSequence } from '../protocol/cluster/incarnation.ts';
import type { Intersection } from '../protocol/district/district.ts';

/** Counter value that marks an incarnation as having left. No command can have a higher counter. */
const LEFT = Number.MAX_SAFE_INTEGER;

type Word = Pick<LampsSequence, 'incarnation' | 'counter' | 'timelines'>;

/** Returns the id of the node that commands a signal group. */
export const commanderOf = ({ node, nodes }: Intersection, group: string): string | undefined =>
  node ?? (nodes && Object.hasOwn(nodes, group) ? nodes[group] : undefined);

export class CommandFence {
  readonly #intersection: Intersection;
  readonly #fences = new Map<string, LastSequence>();

  constructor(intersection: Intersection) {
    this.#intersection = intersection;
  }

  /**
   * Returns the fencing token of the last command accepted from `node`, or undefined if there is
   * none.
   */
  lastWordOf(node: string): LastSequence | undefined {
    return this.#fences.get(node);
  }

  /** Returns the reason for rejecting a command, or undefined if it is acceptable. */
  refusal(word: Word): string | undefined {
    const named = Object.keys(word.timelines);
    const groups = this.#intersection.groups.map(({ id }) => id);
    const unknown = named.find((id) => !groups.includes(id));
    if (unknown !== undefined) return `unknown signal group ${unknown}`;
    const node = this.#commander(word);
    const foreign = named.find((id) => commanderOf(this.#intersection, id) !== node);
    if (foreign !== undefined || node === undefined) {
      return `signal groups ${named[0]} and ${foreign} are commanded by different nodes`;
    }
    const missing = groups.find(
      (id) => commanderOf(this.#intersection, id) === node && !named.includes(id),
    );
    if (missing !== undefined)
      return `${missing}: timeline is missing, although ${node} commands this signal group`;
    return this.lateness(node, word);
  }

  /**
   * Returns a rejection reason if the command is not newer than the last one accepted from `node`,
   * otherwise undefined.
   */
  lateness(node: string, word: LastSequence): string | undefined {
    const fence = this.#fences.get(node);
    if (fence && !isLater(word, fence)) {
      const last =
        fence.counter === LEFT
          ? `the leave message of incarnation ${fence.incarnation}`
          : textOf(fence);
      return `stale command from ${node}: ${textOf(word)} is not newer than ${last}`;
    }
    return undefined;
  }

  /** Records an accepted command, so that only newer commands are accepted afterwards. */
  accepted(word: Word): void {
    const node = this.#commander(word);
    if (node !== undefined) this.heed(node, word);
  }

  /** Advances the fence of `node`, so that only newer commands from that node are accepted. */
  heed(node: string, { incarnation, counter }: LastSequence): void {
    this.#fences.set(node, { incarnation, counter });
  }

  /** Rejects all further commands from this incarnation of `node`. */
  left(node: string, incarnation: number): void {
    const fence = { incarnation, counter: LEFT };
    const known = this.#fences.get(node);
    if (!known || isLater(fence, known)) this.#fences.set(node, fence);
  }

  #commander({ timelines }: Word): string | undefined {
    const [group] = Object.keys(timelines);
    return group === undefined ? undefined : commanderOf(this.#intersection, group);
  }
}

const textOf = ({ incarnation, counter }: LastSequence): string => `${incarnation}.${counter}`;
