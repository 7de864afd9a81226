/**
 * Launches Chromium and serves the built web UI for benchmarks, screenshots and tests. The browser
 * binary is bundled in an npm package, so nothing is downloaded at run time.
 */
import { once } from 'node:events';
import { createReadStream, existsSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { extname, join } from 'node:path';
import chromium from '@sparticuz/chromium';
import { type Browser, chromium as playwright } from 'playwright-core';
import { resolvePackagePath } from '../../runtime/files/installation.ts';

export const launchBrowser = async (): Promise<Browser> =>
  playwright.launch({
    executablePath: await chromium.executablePath(),
    // Chromium's sandbox and the GPU are unavailable in containers.
    args: ['--no-sandbox', '--disable-gpu', '--disable-dev-shm-usage'],
    headless: true,
  });

const CONTENT_TYPES: Record<string, string> = {
  '.html': 'text/html',
  '.js': 'text/javascript',
  '.css': 'text/css',
  '.svg': 'image/svg+xml',
};

export interface StaticSite {
  readonly url: string;
  readonly close: () => void;
}

/** Serves the built web UI as static files on a free port of 127.0.0.1. */
export const serveStatic = async (): Promise<StaticSite> => {
  const folder = resolvePackagePath('dist/page');
  if (!existsSync(join(folder, 'index.html'))) {
    throw new Error('the web UI is not built; run "npm run build:page"');
  }
  const server = createServer(({ url = '/' }, response) => {
    const { pathname } = new URL(url, 'http://here');
    const file = join(folder, pathname === '/' ? 'index.html' : pathname);
    if (!file.startsWith(folder) || !existsSync(file)) {
      response.writeHead(404).end();
      return;
    }
    response.writeHead(200, {
      'content-type': CONTENT_TYPES[extname(file)] ?? 'application/octet-stream',
    });
    createReadStream(file).pipe(response);
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  return { url: `http://127.0.0.1:${port}/`, close: () => void server.close() };
};
