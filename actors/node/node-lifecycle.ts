/** A node's lifecycle: start, graceful stop, kill, failure and restart requests. */
import type { Emitted } from '../../protocol/cluster/event.ts';
import type { ClusterNode, ClusterNodeOptions } from './cluster-node.ts';
import type { Resolved, Wiring } from './wiring.ts';

/** Timeout for a graceful stop. */
const STOP_TIMEOUT_MS = 1500;

export const createLifecycle = (
  wiring: Wiring,
  options: Resolved<ClusterNodeOptions>,
): Pick<ClusterNode, 'start' | 'stop' | 'kill' | 'stepDown' | 'rejections'> => {
  const { clock, store } = options;
  const { supervisor } = wiring;

  /** Callbacks that run after the node has left its cluster. */
  const onLeft: (() => void)[] = [];
  supervisor.system.get('membership')?.subscribe({
    next: ({ value }: { readonly value: unknown }) => {
      if (value === 'left') for (const callback of onLeft) callback();
    },
    // Errors in child actors are reported by the supervisor machine.
    error: () => {},
  });

  const releaseTimers = () => {
    wiring.notifyStopped();
    wiring.suspension?.stop();
    wiring.suspension = undefined;
  };

  return {
    start: () => {
      supervisor.start();
      wiring.suspension = options.suspension?.((byMs) => {
        const jumped: Emitted = { type: 'clock.jumped', byMs };
        wiring.send(jumped);
      });
    },
    stop: () =>
      new Promise((resolve) => {
        const finish = () => {
          clock.clearTimeout(timeout);
          releaseTimers();
          if (supervisor.getSnapshot().status === 'active') supervisor.send({ type: 'node.stop' });
          void store.close().then(resolve);
        };
        const timeout = clock.setTimeout(finish, STOP_TIMEOUT_MS);
        if (!supervisor.system.get('membership')) return finish();
        onLeft.push(finish);
        wiring.send({ type: 'node.stopping' });
      }),
    stepDown: (successors) =>
      wiring.send({ type: 'node.resigning', ...(successors && { successors: [...successors] }) }),
    rejections: () => wiring.rejections(),
    kill: () => {
      releaseTimers();
      supervisor.stop();
      void store.close();
    },
  };
};

/** Logs a failure of the node and calls the `failed` callback. */
export const reportFailures = (wiring: Wiring, options: Resolved<ClusterNodeOptions>): void => {
  const report = (reason: string) => {
    wiring.logError(`fail-safe: ${reason}`);
    options.failed?.(reason);
  };
  wiring.supervisor.on('node.failed', ({ reason }: { reason: string }) => report(reason));
  wiring.supervisor.subscribe({ error: (error) => report(String(error)) });
};

/**
 * Asks the caller to restart the node when it merges into another cluster (`yielded`), or when a newer
 * incarnation has superseded it (`outlived`).
 */
export const watchForRestart = (wiring: Wiring, options: Resolved<ClusterNodeOptions>): void => {
  // The restart callbacks stop the node, so defer them until the bus has delivered the current
  // event.
  const defer = (callback: () => void) => void options.clock.setTimeout(callback, 0);
  wiring.watch((event) => {
    if (event.type === 'merge.yielded') defer(() => options.yielded?.(event.group));
    if (event.type === 'membership.outlived')
      defer(() => options.outlived?.(event.by, event.outbids));
  });
};
