/**
 * The actions that the web UI can perform on a district run by `greenwave up`: sending POSIX
 * signals to node processes, injecting network faults, and issuing operator commands. No action can
 * affect the lamp driver process, because that process enforces lamp safety.
 */
import type { ChildProcess } from 'node:child_process';
import type { Stop } from '../../protocol/district/log/route.ts';
import { HAS_SIGNALS, requestStop } from '../../runtime/io/child-processes.ts';
import type { Action, ActionKind } from '../../visualizer/model/actions.ts';
import { type FaultController, isNetworkAction, NETWORK_ACTIONS } from './fault-controller.ts';

export const PROCESS_ACTIONS: readonly ActionKind[] = [
  ...(['kill', 'restart', 'stop', 'stall', 'preempt'] as const).filter(
    // Windows cannot pause a process.
    (kind) => HAS_SIGNALS || kind !== 'stall',
  ),
  ...NETWORK_ACTIONS,
];

export interface ActionHandlerOptions {
  /** The ids of all nodes, including those that are not running. */
  readonly nodes: ReadonlySet<string>;
  /** Returns the node's process, or undefined if it is not running. */
  readonly running: (node: string) => ChildProcess | undefined;
  readonly start: (node: string) => void;
  /** Records in the journal that a process was paused (SIGSTOP) or resumed (SIGCONT). */
  readonly reportStatus: (node: string, status: 'stopped' | 'continued') => void;
  /**
   * Requests preemption at the intersections along a route. The promise rejects if the cluster
   * rejects the request.
   */
  readonly preempt: (route: readonly Stop[], forS: number) => Promise<void>;
  readonly network: FaultController;
  /**
   * Sets the traffic demand. This function is absent if the traffic simulator cannot change the
   * demand.
   */
  readonly demand: ((perHour: number) => void) | undefined;
}

/** Creates the handler for web UI actions. The handler throws if an action cannot be performed. */
export const createActionHandler = ({
  nodes,
  running,
  start,
  reportStatus,
  preempt,
  network,
  demand,
}: ActionHandlerOptions) => {
  const signal = (child: ChildProcess, name: NodeJS.Signals) => {
    if (!child.kill(name)) throw new Error('the process has already exited');
  };
  return (action: Action): void | Promise<void> => {
    if (isNetworkAction(action)) return network.act(action);
    if (action.kind === 'preempt') return preempt(action.route, action.forS);
    if (action.kind === 'demand' && demand) {
      demand(action.perHour);
      return;
    }
    if (!('node' in action)) throw new Error(`${action.kind} is not supported for real processes`);
    const { node } = action;
    if (!nodes.has(node)) throw new Error(`node ${node} is not managed by this process`);
    const child = running(node);
    if (action.kind === 'restart') {
      if (child) throw new Error(`${node} is already running`);
      start(node);
      return;
    }
    if (!child) throw new Error(`${node} is not running`);
    switch (action.kind) {
      case 'kill':
        signal(child, 'SIGKILL');
        return;
      case 'stop':
        requestStop(child);
        return;
      case 'stall': {
        signal(child, 'SIGSTOP');
        reportStatus(node, 'stopped');
        const resume = () => {
          // Resume only the process that was paused: in the meantime, it may have been killed and
          // replaced by a new one.
          if (running(node) !== child || !child.kill('SIGCONT')) return;
          reportStatus(node, 'continued');
        };
        setTimeout(resume, action.forS * 1000);
        return;
      }
    }
  };
};
