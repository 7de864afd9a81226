/** Tests a node's status socket, which sends exactly one line to each client. */
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { toEndpoint } from '../../platform/local-socket.ts';
import type { NodeStatus } from '../../protocol/host-status.ts';
import { serveStatus } from '../../runtime/district/sockets/status-socket.ts';
import { temporaryFolder } from '../cabinet/quick-district.ts';
import { waitFor } from '../wait-for.ts';

const read = (path: string): Promise<string> =>
  new Promise((resolve) => {
    let text = '';
    connect(toEndpoint(path))
      .on('data', (data) => {
        text += String(data);
      })
      .on('error', () => {})
      .on('close', () => resolve(text));
  });

const serve = (path: string) => {
  const reports: string[] = [];
  let requestCount = 0;
  const status = () => {
    requestCount += 1;
    return { type: 'node.status', node: 'n1', term: requestCount } as unknown as NodeStatus;
  };
  const served = serveStatus({ path, node: 'n1', status, report: (text) => reports.push(text) });
  onTestFinished(() => served.close());
  return { reports, requestCount: () => requestCount };
};

test('each client receives a freshly computed status line, and no status is computed without a client', async () => {
  const path = join(temporaryFolder(), 'status');
  const { requestCount } = serve(path);
  await waitFor(async () => expect(await read(path)).toContain('"node":"n1"'));
  const before = requestCount();
  const [first, second] = [await read(path), await read(path)];
  expect([JSON.parse(first).term, JSON.parse(second).term]).toEqual([before + 1, before + 2]);
  expect(first.endsWith('}\n')).toBe(true);
  expect(requestCount()).toBe(before + 2);
});

test('a node reports that its socket path is in use, and does not take over the socket', async () => {
  const path = join(temporaryFolder(), 'status');
  const other = createServer((socket) => {
    socket.on('error', () => {});
    socket.end('other');
  }).listen(toEndpoint(path));
  onTestFinished(() => void other.close());
  await waitFor(async () => expect(await read(path)).toBe('other'));
  const { reports } = serve(path);
  await waitFor(() => expect(reports).toHaveLength(1));
  expect(reports[0]).toBe(`cannot serve the status of n1: another process is listening at ${path}`);
  expect(await read(path)).toBe('other');
});
