/** Reads the roster and the voters of a district from its node's machines. */
import type { RosterView } from '../../../machines/cluster/alarms/watcher.ts';
import { districtStateMachine } from '../../../machines/district/state-machine.ts';
import type { GetSnapshot } from '../../../machines/node.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import * as cluster from '../../node/roster-view.ts';

/** Returns undefined while the node belongs to no cluster. */
export const readRosterView = (stateOf: GetSnapshot) =>
  // A district's state machine yields a district's state.
  cluster.readRosterView(districtStateMachine, stateOf) as RosterView<State> | undefined;

export const readQuorumStatus = (stateOf: GetSnapshot) =>
  cluster.readQuorumStatus(districtStateMachine, stateOf);
