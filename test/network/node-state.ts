/**
 * Derives a node's current state from its journal: its membership view, its leader and its commit
 * index.
 */
import type { JournalLine } from '../../protocol/district/journal/journal.ts';

export class NodeState {
  readonly view = new Set<string>();
  leader: string | undefined;
  term = 0;
  /** The index and term of the last committed entry. */
  commit = 0;
  commitTerm = 0;
  group = '';
  isEnrolled = false;
  /**
   * The node's state at a shared intersection: `settling` (waiting after joining a cluster),
   * `entering` (registering in the replicated state) or `following` (showing the greens granted by
   * the leader).
   */
  mode = '';
  /** True once this incarnation has begun a stage at an intersection of its own. */
  hasBegunStage = false;
  /** Event counts since the process started. */
  elections = 0;
  departures = 0;
  refusals = 0;
  readonly errors: string[] = [];

  apply(line: JournalLine): void {
    if (line.kind === 'error') this.errors.push(line.message);
    if (line.kind !== 'fact') return;
    const { event } = line;
    switch (event.type) {
      case 'membership.joined':
        this.view.add(event.peer);
        break;
      case 'membership.left':
        if (this.view.delete(event.peer)) this.departures += 1;
        break;
      case 'genesis.formed':
        this.group = event.group;
        break;
      case 'merge.yielded':
      case 'membership.outlived':
        this.#reset();
        break;
      case 'holder.changed':
        this.mode = event.mode;
        break;
      case 'phases.changed':
        this.hasBegunStage = true;
        break;
      case 'enrolment.enrolled':
        this.isEnrolled = true;
        break;
      case 'election.elected':
        this.leader = event.leader;
        this.term = event.term;
        this.elections += 1;
        break;
      case 'election.lost':
        this.leader = undefined;
        break;
      case 'replica.committed':
      case 'replica.restored':
        this.commit = event.index;
        this.commitTerm = event.term;
        break;
    }
  }

  /** Clears the state when a new incarnation starts within the same process. */
  #reset(): void {
    this.view.clear();
    this.leader = undefined;
    this.term = 0;
    this.commit = 0;
    this.commitTerm = 0;
    this.group = '';
    this.isEnrolled = false;
    this.mode = '';
    this.hasBegunStage = false;
  }
}
