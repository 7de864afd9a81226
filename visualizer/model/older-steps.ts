/**
 * The steps that have left the complete part of an actor log. They share a limit fairly, so that a
 * busy actor drops its own steps and not those of a quiet one.
 *
 * Actors are grouped by status, and the largest actor of the largest group drops its oldest step.
 * Without the groups, the many ended actors that polling or restarts leave behind would reduce the
 * share of a running actor to a step or two.
 */

export const OLDER_STEPS_MAX = 2_000;
export const OLDER_CHARS_MAX = 4_000_000;
/** A short step counts as this long, so that one sum enforces both limits. */
const STEP_CHARS_MIN = OLDER_CHARS_MAX / OLDER_STEPS_MAX;

interface Queue<Step> {
  readonly entries: { readonly step: Step; readonly chars: number }[];
  chars: number;
  status: string;
}

export class OlderSteps<Step extends { readonly sequence: number }> {
  readonly #queues = new Map<string, Queue<Step>>();
  #chars = 0;

  /** Returns the steps of all actors, in order within each actor. */
  list(): Step[] {
    return [...this.#queues.values()].flatMap(({ entries }) => entries.map(({ step }) => step));
  }

  /** Returns the actor's status after its last step here, or undefined if it has no step. */
  statusOf(actorId: string): string | undefined {
    return this.#queues.get(actorId)?.status;
  }

  setStatus(actorId: string, status: string): void {
    const queue = this.#queues.get(actorId);
    if (queue) queue.status = status;
  }

  /** `chars` is the length of the step, and `status` is that of its actor after it. */
  add(
    actorId: string,
    step: Step,
    size: { readonly chars: number; readonly status: string },
  ): void {
    const chars = Math.max(size.chars, STEP_CHARS_MIN);
    const queue = this.#queues.getOrInsert(actorId, { entries: [], chars: 0, status: size.status });
    queue.entries.push({ step, chars });
    queue.chars += chars;
    queue.status = size.status;
    this.#chars += chars;
  }

  deleteActor(actorId: string): void {
    this.#chars -= this.#queues.get(actorId)?.chars ?? 0;
    this.#queues.delete(actorId);
  }

  /** Removes and returns one step if the limit is exceeded. */
  dropExcess(): Step | undefined {
    if (this.#chars <= OLDER_CHARS_MAX) return undefined;
    const [actorId, queue] = this.#findLargest() ?? [];
    const oldest = queue?.entries.shift();
    if (actorId === undefined || !queue || !oldest) return undefined;
    queue.chars -= oldest.chars;
    this.#chars -= oldest.chars;
    if (queue.entries.length === 0) this.#queues.delete(actorId);
    return oldest.step;
  }

  /** A tie is broken by age, so that the server and every page drop the same step. */
  #findLargest(): [string, Queue<Step>] | undefined {
    const charsByStatus = new Map<string, number>();
    for (const { status, chars } of this.#queues.values())
      charsByStatus.set(status, (charsByStatus.get(status) ?? 0) + chars);
    const compare = (a: Queue<Step>, b: Queue<Step>): number =>
      (charsByStatus.get(a.status) ?? 0) - (charsByStatus.get(b.status) ?? 0) ||
      a.chars - b.chars ||
      (b.entries[0]?.step.sequence ?? 0) - (a.entries[0]?.step.sequence ?? 0);
    let largest: [string, Queue<Step>] | undefined;
    for (const entry of this.#queues)
      if (!largest || compare(entry[1], largest[1]) > 0) largest = entry;
    return largest;
  }
}
