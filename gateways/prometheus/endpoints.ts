/**
 * The HTTP endpoints of `greenwave metrics`, which `greenwave up` also serves alongside the web UI:
 * `/metrics` for Prometheus, `/healthz` for liveness, and `/readyz` for the readiness of all
 * processes expected on this host.
 */
import type { ServerResponse } from 'node:http';
import type { District } from '../../protocol/district/resolved-district.ts';
import { sendRejection, sendText } from '../../runtime/http/local-http.ts';
import { HostReader, type HostReading } from './host-reader.ts';

interface EndpointResponse {
  readonly code: number;
  readonly text: string;
  readonly type?: string;
}

/**
 * Creates a request handler that returns true if it handled the path. `nodes` lists the nodes that
 * are expected on this host, in addition to those that are discovered.
 */
export const createMetricsHandler = (
  district: District,
  nodes: readonly string[],
): ((path: string, response: ServerResponse) => boolean) => {
  const reader = new HostReader(district, nodes);
  const endpoints: Readonly<Record<string, () => Promise<EndpointResponse>>> = {
    '/healthz': async () => ({ code: 200, text: 'ok\n' }),
    '/readyz': async () => {
      const problems = findReadinessProblems(await reader.read());
      if (problems.length === 0) return { code: 200, text: 'ok\n' };
      return { code: 503, text: `${problems.join('\n')}\n` };
    },
    '/metrics': async () => {
      // Imported lazily, because `greenwave up` usually runs without Prometheus.
      const { CONTENT_TYPE, exposition } = await import('./exposition.ts');
      return { code: 200, text: await exposition(await reader.read()), type: CONTENT_TYPE };
    },
  };
  return (path, response) => {
    const endpoint = Object.hasOwn(endpoints, path) ? endpoints[path] : undefined;
    if (!endpoint) return false;
    endpoint().then(
      ({ code, text, type }) => sendText(response, code, text, type),
      (error: Error) => sendRejection(response, 500, error.message),
    );
    return true;
  };
};

/** Returns the reasons why this host is not ready, or an empty array if it is ready. */
const findReadinessProblems = ({ nodes, drivers }: HostReading): string[] => {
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
