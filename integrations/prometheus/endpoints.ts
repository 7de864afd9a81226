/**
 * What `greenwave metrics` answers, and `greenwave up` beside its page: `/metrics` for Prometheus,
 * `/healthz` while the process runs, and `/readyz` when all that should run on this host does.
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
 * Returns the function that answers a request for a path, if the path is one of these. `nodes` should
 * run here, beside those that are found.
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
      // Loaded for those who ask: `greenwave up` mostly runs without a Prometheus.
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

/** Why this host is not ready, one reason a line. */
const missingAt = ({ nodes, drivers }: HostReading): string[] => {
  if (nodes.length + drivers.length === 0) return ['no node and no lamp driver was found here'];
  return [
    ...nodes.flatMap(({ id, isUp, status }) => {
      if (!isUp) return `${id} does not answer`;
      return status?.leader === undefined ? `${id} follows no leader` : [];
    }),
    ...drivers.flatMap(({ id, isUp }) => (isUp ? [] : `the lamp driver of ${id} does not answer`)),
  ];
};
