/** Launches the installed Chromium and serves the built web UI for benchmarks, screenshots and tests. */
import { once } from 'node:events';
import { createReadStream, existsSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { extname, join } from 'node:path';
import { type Browser, chromium } from 'playwright-core';
import { findExecutable } from '../../runtime/files/executables.ts';
import { resolvePackagePath } from '../../runtime/files/installation.ts';

/** The names of Chromium's executable, in order of preference. */
const PROGRAMS = ['chromium-headless-shell', 'chromium', 'chromium-browser', 'google-chrome'];

export const CHROMIUM_MISSING =
  'Chromium was not found on PATH; install it with "apt-get install chromium-headless-shell", or set CHROMIUM to its path';

/** Returns the executable that `CHROMIUM` names, or else the preferred one on `PATH`. */
export const findChromium = ({ CHROMIUM, PATH } = process.env): string | undefined =>
  CHROMIUM || PROGRAMS.map((program) => findExecutable(program, PATH)).find(Boolean);

export const launchBrowser = async (executablePath = findChromium()): Promise<Browser> => {
  if (executablePath === undefined) throw new Error(CHROMIUM_MISSING);
  // A container has no GPU, and little shared memory. Playwright disables the sandbox itself.
  const args = ['--disable-gpu', '--disable-dev-shm-usage'];
  return chromium.launch({ executablePath, args, headless: true });
};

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

/** Serves a site on a free port of 127.0.0.1. */
export const serveOnLoopback = async (listener: RequestListener): Promise<StaticSite> => {
  const server = createServer(listener).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  return { url: `http://127.0.0.1:${port}/`, close: () => void server.close() };
};

/** Serves the built web UI as static files. */
export const serveStatic = async (): Promise<StaticSite> => {
  const folder = resolvePackagePath('dist/page');
  if (!existsSync(join(folder, 'index.html'))) {
    throw new Error('the web UI is not built; run "npm run build:page"');
  }
  return serveOnLoopback(({ url = '/' }, response) => {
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
};
