/** Sends HTTP requests to local servers, as a metrics scraper does. */
import { request } from 'node:http';

export interface HttpResponse {
  readonly status: number;
  readonly body: string;
}

/**
 * Sends one HTTP request with arbitrary headers. `fetch` does not allow overriding the Host header.
 */
export const httpRequest = (
  url: URL | string,
  options: { readonly method?: string; readonly headers?: Record<string, string> } = {},
): Promise<HttpResponse> =>
  new Promise((resolve, reject) => {
    const clientRequest = request(url, { ...options, agent: false }, (response) => {
      let body = '';
      response.on('data', (data) => {
        body += String(data);
      });
      response.on('end', () => resolve({ status: response.statusCode ?? 0, body }));
    });
    clientRequest.on('error', reject).end();
  });

/** Returns the value of the first sample of a metric that has all the given labels. */
export const metricValue = (
  exposition: string,
  name: string,
  ...labels: readonly string[]
): number | undefined => {
  const line = exposition
    .split('\n')
    .find((text) => text.startsWith(`${name}{`) && labels.every((label) => text.includes(label)));
  return line === undefined ? undefined : Number(line.slice(line.lastIndexOf(' ')));
};
