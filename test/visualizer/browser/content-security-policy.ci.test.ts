/** The simulation validates every message in a worker, and must do so without `eval`. */
import { once } from 'node:events';
import { createServer, get } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { BrowserFixture, open, waitForLeader } from './chromium.ts';

const fixture = new BrowserFixture();

test('the web UI elects a leader without violating a policy that forbids eval', async () => {
  const reports: string[] = [];
  // This proxy adds the policy to the static site and receives the browser's violation reports.
  const proxy = createServer((request, response) => {
    if (request.url === '/report') {
      request.on('data', (data) => reports.push(String(data))).on('end', () => response.end());
      return;
    }
    get(new URL(request.url ?? '/', fixture.url), (upstream) => {
      response.writeHead(upstream.statusCode ?? 502, {
        ...upstream.headers,
        'content-security-policy': "script-src 'self'; report-uri /report",
      });
      upstream.pipe(response);
    });
  });
  onTestFinished(() => void proxy.close());
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  const url = new URL(fixture.url);
  url.port = String((proxy.address() as AddressInfo).port);

  const { page, errors } = await open(fixture.browser, url.href);
  await waitForLeader(page);
  expect(errors).toEqual([]);
  expect(reports).toEqual([]);
});
