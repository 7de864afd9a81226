/**
 * Soak test of the web UI in a real browser without a GPU. It measures the frame rate with 200
 * intersections, and checks whether browser or server memory grows while a district is streamed for
 * several minutes.
 *
 * Only the web UI is under test, so the district is simulated and recorded once, and the real
 * server replays the recording in a loop at increased speed. The stream has the volume of 200
 * nodes, so the web UI reaches its retention limit within minutes.
 */
import Table from 'cli-table3';
import type { Page } from 'playwright-core';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { quantile } from '../../protocol/quantile.ts';
import { createDistrict } from '../../simulation/district/generated-district.ts';
import { createSimulation } from '../../simulation/district/simulation.ts';
import { servePage } from '../../visualizer/server/page-server.ts';
import { PageStream } from '../../visualizer/server/page-stream.ts';
import { launchBrowser, serveStatic } from './browser.ts';
import { summariseSamples } from './statistics.ts';

/** Duration of each frame rate measurement. */
const FRAME_SAMPLE_MS = 20_000;
const FRAME_ROUNDS = 3;
/** Time for which each view stays open while memory is measured. */
const VIEW_MS = 3_000;
/** Relative increase in memory that is tolerated as noise. */
const MEMORY_TOLERANCE = 0.15;
const NODES = 25;
/** Duration of the recorded journal, and the time to which playback rewinds when it loops. */
const RECORDED_MS = 30_000;
const LOOP_START_MS = 10_000;
/**
 * Replay speed factor, high enough for the web UI to reach its retention limits during the test.
 */
const REPLAY_SPEED = 8;
/** Interval at which batches of journal lines are streamed. */
const STREAM_INTERVAL_MS = 50;
/** Target frame rate, in frames per second. */
export const TARGET_FPS = 30;

export interface FrameStats {
  readonly perSecond: number;
  readonly medianMs: number;
  readonly p95Ms: number;
  /** Simulated seconds per second of real time. */
  readonly speed: number;
}

const CLOCK_SELECTOR = '.clock';

/** Browser script that collects the timestamps of animation frames. */
const FRAMES_SCRIPT = `new Promise((resolve) => {
  const times = [];
  const next = (t) => {
    times.push(t);
    if (t - times[0] < ${FRAME_SAMPLE_MS}) requestAnimationFrame(next);
    else resolve(times);
  };
  requestAnimationFrame(next);
})`;

/**
 * Measures the frame rate of a map with 200 intersections while the simulation runs in the browser.
 */
export const measureFrames = async (): Promise<FrameStats> => {
  const [browser, site] = await Promise.all([launchBrowser(), serveStatic()]);
  try {
    const page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
    page.setDefaultTimeout(600_000);
    await page.goto(`${site.url}?district=town200&seed=7`);
    await page.locator('[data-leader]:not([data-leader=""])').waitFor();
    const fromS = await readClockSeconds(page);
    const frames = await page.evaluate<number[]>(FRAMES_SCRIPT);
    const elapsedS = (await readClockSeconds(page)) - fromS;
    const gaps = frames
      .slice(1)
      .map((t, k) => t - (frames[k] ?? t))
      .toSorted((a, b) => a - b);
    const gapAt = (fraction: number) => quantile(gaps, fraction);
    const perSecond = (gaps.length * 1000) / FRAME_SAMPLE_MS;
    return {
      perSecond,
      medianMs: gapAt(0.5),
      p95Ms: gapAt(0.95),
      speed: (elapsedS * 1000) / FRAME_SAMPLE_MS,
    };
  } finally {
    await browser.close();
    site.close();
  }
};

/** Reads the virtual time from the web UI's clock and returns it in seconds. */
const readClockSeconds = async (page: Page): Promise<number> => {
  const text = await page.locator(CLOCK_SELECTOR).innerText();
  return text.split(':').reduce((sum, part) => sum * 60 + Number(part), 0);
};

export interface MemorySample {
  readonly minute: number;
  readonly lines: number;
  readonly pageMb: number;
  readonly serverMb: number;
}

/**
 * Streams a district to the web UI for `minutes`, and samples browser and server memory every
 * minute.
 */
export const measureMemory = async (
  minutes: number,
  onSample: (sample: MemorySample) => void,
): Promise<MemorySample[]> => {
  const district = createDistrict(NODES);
  const stream = new PageStream(district, 'actions are disabled during a benchmark');
  const loop = createReplayLoop(await recordJournal(district), stream);
  const server = await servePage(stream, { port: 0 });
  const browser = await launchBrowser();
  const streaming = setInterval(loop.sendDueLines, STREAM_INTERVAL_MS);
  try {
    const page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
    await page.goto(server.url);
    await page.locator(CLOCK_SELECTOR).waitFor();
    const readMemory = await createMemoryReader(page);
    const samples: MemorySample[] = [];
    for (let minute = 1; minute <= minutes; minute += 1) {
      await cycleViews(page);
      const { lines } = loop;
      const { pageMb } = await readMemory();
      const sample = { minute, lines, pageMb, serverMb: readOwnHeapMb() };
      samples.push(sample);
      onSample(sample);
    }
    return samples;
  } finally {
    clearInterval(streaming);
    await browser.close();
    server.close();
  }
};

/** Simulates the district from start-up and returns its journal. */
const recordJournal = async (district: District): Promise<JournalLine[]> => {
  const lines: JournalLine[] = [];
  const journal = (line: JournalLine) => lines.push(line);
  const simulation = createSimulation({ seed: 7, district, hasContents: true, journal });
  simulation.start();
  await simulation.run(RECORDED_MS);
  return lines;
};

/**
 * Streams the whole recording once, then repeats it in a loop without the initial cluster
 * bootstrap.
 */
const createReplayLoop = (recording: readonly JournalLine[], stream: PageStream) => {
  const repeatedPart = recording.filter(({ t }) => t >= LOOP_START_MS);
  const startMs = Date.now();
  let round = 0;
  let index = 0;
  let lines = 0;
  const next = () => (round === 0 ? recording : repeatedPart)[index];
  const dueMs = ({ t }: JournalLine) => (t + round * (RECORDED_MS - LOOP_START_MS)) / REPLAY_SPEED;
  const sendDueLines = () => {
    for (let line = next(); line; line = next()) {
      if (startMs + dueMs(line) > Date.now()) return;
      stream.append(withRoundIds({ ...line, t: startMs + dueMs(line) }, round));
      lines += 1;
      index += 1;
      if (next()) continue;
      round += 1;
      index = 0;
    }
  };
  return {
    sendDueLines,
    get lines() {
      return lines;
    },
  };
};

/**
 * Appends the repetition number to message ids, so that they stay unique when the recording is
 * replayed in a loop.
 */
const withRoundIds = (line: JournalLine, round: number): JournalLine => ({
  ...line,
  ...('id' in line && { id: `${line.id}${round}` }),
  ...('cause' in line && { cause: `${line.cause}${round}` }),
});

/**
 * Opens each view in turn, then stays on the Cluster view until `durationMs` has passed. That view
 * needs the least CPU time without a GPU, and ending on the same view makes samples comparable.
 */
export const cycleViews = async (page: Page, durationMs = 60_000): Promise<void> => {
  const endMs = Date.now() + durationMs;
  const tabs = page.getByRole('tablist').first().getByRole('tab');
  for (const tab of await tabs.all()) {
    await tab.click();
    await page.waitForTimeout(VIEW_MS);
  }
  await tabs.filter({ hasText: 'Cluster' }).click();
  await page.waitForTimeout(Math.max(VIEW_MS, endMs - Date.now()));
};

export interface PageMemory {
  /** Size of the JavaScript heap. */
  readonly pageMb: number;
  /** DOM nodes, including detached ones. */
  readonly nodes: number;
  readonly listeners: number;
}

/** Returns a function that forces a garbage collection in the browser and reads its memory use. */
export const createMemoryReader = async (page: Page): Promise<() => Promise<PageMemory>> => {
  const devtools = await page.context().newCDPSession(page);
  await devtools.send('HeapProfiler.enable');
  return async () => {
    await devtools.send('HeapProfiler.collectGarbage');
    const { usedSize } = await devtools.send('Runtime.getHeapUsage');
    const { nodes, jsEventListeners } = await devtools.send('Memory.getDOMCounters');
    return { pageMb: usedSize / 1e6, nodes, listeners: jsEventListeners };
  };
};

const readOwnHeapMb = (): number => {
  global.gc?.();
  return process.memoryUsage().heapUsed / 1e6;
};

/**
 * True if memory usage is still growing. Compares the peak of the last third of the samples with
 * the peak of the middle third, allowing for noise.
 */
export const hasGrown = (samples: readonly number[]): boolean => {
  const third = Math.max(1, Math.floor(samples.length / 3));
  return (
    Math.max(...samples.slice(-third)) >
    Math.max(...samples.slice(-2 * third, -third)) * (1 + MEMORY_TOLERANCE)
  );
};

/**
 * Measures frame rate and memory, and prints the results. Returns true if both are within their
 * limits.
 */
export const soakPage = async (minutes: number): Promise<boolean> => {
  process.stderr.write('measuring the frame rate of the web UI with 200 intersections …\n');
  const frameTable = new Table({
    head: ['intersections', 'frames/s', 'median ms', 'p95 ms', '× real time'],
    style: { head: [], border: [], compact: true },
  });
  const rates: number[] = [];
  for (let round = 0; round < FRAME_ROUNDS; round += 1) {
    const { perSecond, medianMs, p95Ms, speed } = await measureFrames();
    const figures = [perSecond.toFixed(1), medianMs.toFixed(1), p95Ms.toFixed(1)];
    frameTable.push([200, ...figures, speed.toFixed(2)]);
    rates.push(perSecond);
  }
  process.stdout.write(`${frameTable}\n`);
  process.stderr.write(`streaming a recording to the web UI for ${minutes} minutes …\n`);
  const samples = await measureMemory(minutes, ({ minute, lines, pageMb, serverMb }) =>
    process.stderr.write(
      `  ${minute} min, ${lines} lines, web UI ${pageMb.toFixed(0)} MB, server ${serverMb.toFixed(0)} MB\n`,
    ),
  );
  const memoryTable = new Table({
    head: ['minute', 'lines', 'web UI MB', 'server MB'],
    style: { head: [], border: [], compact: true },
  });
  for (const { minute, lines, pageMb, serverMb } of samples)
    memoryTable.push([minute, lines, pageMb.toFixed(1), serverMb.toFixed(1)]);
  process.stdout.write(`${memoryTable}\n`);
  return (
    !hasGrown(samples.map(({ pageMb }) => pageMb)) && summariseSamples(rates).median >= TARGET_FPS
  );
};
