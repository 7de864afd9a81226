/**
 * The HTTP endpoints of `greenwave metrics`, which `greenwave up` also serves alongside the web UI:
 * `/metrics` for Prometheus, `/healthz` for liveness, and `/readyz` for the readiness of all
 * processes expected on this host.
 */
import type { ServerResponse } from 'node:http';
import type { District } from '../../protocol/district/whole-district.ts';
import { answerText, refuse } from '../../runtime/http/local-http.ts';
import { HostReader, type HostReading } from './host-reader.ts';

interface Answer {
  readonly code: number;
  readonly text: string;
  readonly type?: string;
}

/**
 * Creates a request handler that returns true if it handled the path. `nodes` lists the nodes that
 * are expected on this host, in addition to those that are discovered.
 */
export const metricsEndpoints = (
  district: District,
  nodes: readonly string[],
): ((path: string, response: ServerResponse) => boolean) => {
  const reader = new HostReader(district, nodes);
  const answers: Readonly<Record<string, () => Promise<Answer>>> = {
    '/healthz': async () => ({ code: 200, text: 'ok\n' }),
    '/readyz': async () => {
      const missing = missingAt(await reader.read());
      if (missing.length === 0) return { code: 200, text: 'ok\n' };
      return { code: 503, text: `${missing.join('\n')}\n` };
    },
    '/metrics': async () => {
      // Imported lazily, because `greenwave up` usually runs without Prometheus.
      const { CONTENT_TYPE, exposition } = await import('./exposition.ts');
      return { code: 200, text: await exposition(await reader.read()), type: CONTENT_TYPE };
    },
  };
  return (path, response) => {
    const answer = Object.hasOwn(answers, path) ? answers[path] : undefined;
    if (!answer) return false;
    answer().then(
      ({ code, text, type }) => answerText(response, code, text, type),
      (error: Error) => refuse(response, 500, error.message),
    );
    return true;
  };
};

/** Returns the reasons why this host is not ready, or an empty array if it is ready. */
const missingAt = ({ nodes, drivers }: HostReading): string[] => {
  if (nodes.length + drivers.length === 0) return ['no node or lamp driver found on this host'];
  return [
    ...nodes.flatMap(({ id, isUp, status }) => {
      if (!isUp) return `${id} is not responding`;
      return status?.leader === undefined ? `${id} has no leader` : [];
    }),
    ...drivers.flatMap(({ id, isUp }) =>
      isUp ? [] : `the lamp driver of ${id} is not responding`,
    ),
  ];
};
