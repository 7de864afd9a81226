/** The options of a simulation, which `run-seed.ts` and `incident-run.ts` share. */

import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import type { NodesPerIntersection } from '../district/shared-district.ts';
import type { FaultLevel } from './fault-schedule.ts';
import type { OperatorTools } from './operator-tools.ts';

/** Options for {@link simulate}: the district to simulate and the faults to inject. */
export interface SimulateOptions {
  /** The seed for all randomness, including the fault schedule. */
  readonly seed: number;
  /** The number of nodes in the generated district. Ignored if `district` is set. */
  readonly nodes: number;
  /** A district to simulate instead of a generated one. */
  readonly district?: District;
  /**
   * The duration of fault injection, in virtual milliseconds. The convergence period follows it.
   */
  readonly durationMs: number;
  /** The intensity of fault injection. */
  readonly faults: FaultLevel;
  /**
   * If set, each generated intersection is controlled by several nodes. A number specifies the
   * nodes per intersection, and `true` selects a random number for each intersection, based on the
   * seed.
   */
  readonly shared?: boolean | NodesPerIntersection;
  /**
   * Starts the nodes in a partitioned network and with an `expect` (the expected number of nodes)
   * of 1, so that several clusters bootstrap and must merge.
   */
  readonly apart?: boolean;
  /**
   * Whether to issue random operator overrides during the run: flashing amber, dark lamps or a
   * fixed stage. If faults are injected, the hosts' clocks then also go wrong, one at a time.
   */
  readonly orders?: boolean;
  /**
   * Adds routine maintenance and poor networks to the faults: clean stops, empty boards with old or
   * wrong files, boards that boot apart, changes, retirements, cuts of TCP or UDP alone, and steady
   * round trips of up to one second. Implies `orders`.
   */
  readonly maintenance?: boolean;
  /**
   * The parts of the operator's commands that need a real host. With these and `maintenance`, three
   * of four seeds run a succession of incidents instead of overlapping faults.
   */
  readonly operatorTools?: OperatorTools;
  /** Simulates a network without multicast, on which followers exchange heartbeats with the leader. */
  readonly seedPeers?: boolean | undefined;
  /** The indices of the scheduled faults to inject. Defaults to all of them. */
  readonly only?: readonly number[];
  /**
   * Runs the machines on XState's own interpreter instead of the faster compiled transition
   * function. The results are the same.
   */
  readonly reference?: boolean | undefined;
  /** Receives the journal lines of all nodes, and a line for each injected fault. */
  readonly journal?: (line: JournalLine) => void;
  /**
   * Called periodically with the current virtual time and the time at which fault injection ends.
   * The two are equal while the nodes converge afterwards.
   */
  readonly progress?: (nowMs: number, untilMs: number) => void;
}
