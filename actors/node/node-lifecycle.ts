/** A node's lifecycle: start, graceful stop, kill, failure and restart requests. */
import type { Emitted } from '../../protocol/district/events/event.ts';
import type { GreenwaveNode } from '../district/node/node-types.ts';
import type { NodeWiring, ResolvedNodeOptions } from './node-wiring.ts';

/** Timeout for a graceful stop. */
const STOP_TIMEOUT_MS = 1500;

export const createLifecycle = (
  wiring: NodeWiring,
  options: ResolvedNodeOptions,
): Pick<GreenwaveNode, 'start' | 'stop' | 'kill'> => {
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
    kill: () => {
      releaseTimers();
      supervisor.stop();
      void store.close();
    },
  };
};

/** Logs a failure of the node and calls the `failed` callback. */
export const reportFailures = (wiring: NodeWiring, options: ResolvedNodeOptions): void => {
  const report = (reason: string) => {
    wiring.logError(`fail-safe: ${reason}`);
    options.failed?.(reason);
  };
  wiring.supervisor.on('node.failed', ({ reason }) => report(reason));
  wiring.supervisor.subscribe({ error: (error) => report(String(error)) });
};

/**
 * Asks the caller to restart the node when it merges into another cluster (`yielded`), when a newer
 * incarnation has superseded it (`outlived`), or when its description changes
 * (`onConfigurationChanged`).
 */
export const watchForRestart = (wiring: NodeWiring, options: ResolvedNodeOptions): void => {
  // The restart callbacks stop the node, so defer them until the bus has delivered the current
  // event.
  const defer = (callback: () => void) => void options.clock.setTimeout(callback, 0);
  wiring.watch((event) => {
    if (event.type === 'description.outdated') defer(() => options.onConfigurationChanged?.());
    if (event.type === 'merge.yielded') defer(() => options.yielded?.(event.group));
    if (event.type === 'membership.outlived')
      defer(() => options.outlived?.(event.by, event.outbids));
  });
};
