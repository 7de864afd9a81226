/** A worker process of `tables.ts`. It performs one run at a time, until its parent disconnects. */
import { measure, type RunRequest } from './measure-run.ts';

process.on('message', async (request: RunRequest) => {
  const run = await measure(request);
  if (process.connected) process.send?.(run);
});
