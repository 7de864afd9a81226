/**
 * Takes the manual's picture of the Actors view: three real workers, after the job has moved. Run it
 * as `node tools/docs/actors-picture.ts`.
 */
import { resolvePackagePath } from '../../runtime/files/installation.ts';
import { startLocalInspector } from '../../visualizer/server/local-inspector.ts';
import { launchBrowser } from '../bench/browser.ts';
import { createTempFolder } from '../bench/processes/scratch.ts';
import { startWorkers } from './inspected-workers.ts';

/** The time in which all three workers become voters. */
const SETTLE_MS = 15_000;

const inspector = await startLocalInspector(0, {
  listPaths: () => [],
  selection: {},
  // The picture names this host. The page loads nothing from it unless its button is pressed.
  frame: new URL('https://stately.ai/inspect'),
  acceptsApplications: true,
  onEvent: () => {},
});
const browser = await launchBrowser();
const folder = createTempFolder(true);
const workers = startWorkers({ folder, inspectorUrl: inspector.stream, discoveryPort: 47_900 });
try {
  const page = await browser.newPage({ viewport: { width: 1366, height: 640 } });
  page.setDefaultTimeout(120_000);
  await page.goto(inspector.statecharts ?? '');
  const tree = page.getByRole('navigation', { name: 'Actors' });
  const working = tree.getByRole('button', { name: /working/ });
  await tree.getByRole('button', { name: /app-3/ }).waitFor();
  await page.waitForTimeout(SETTLE_MS);
  workers.get(await working.locator('.actor-name').innerText())?.kill('SIGINT');
  await tree.getByText('stopped').first().waitFor();
  await working.click();
  await page.locator('[data-state=working][data-active=true]').waitFor();
  await page.mouse.move(0, 0);
  await page.waitForTimeout(1_000);
  await page.screenshot({ path: resolvePackagePath('docs/pictures/actors.png') });
  process.stdout.write('docs/pictures/actors.png\n');
} finally {
  for (const worker of workers.values()) worker.kill('SIGKILL');
  await browser.close();
  inspector.close();
}
