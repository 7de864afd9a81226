/** Three of Tempe's signals run as real nodes, in step with the controllers that their file times. */
import { existsSync, readFileSync } from 'node:fs';
import { test } from 'vitest';
import { importUtdf } from '../../formats/synchro/import/import-utdf.ts';
import { mod } from '../../protocol/arithmetic.ts';
import { findGroupId, findSpans } from '../../tools/synchro/lamp-records.ts';
import { indexRows, readUtdfControllers } from '../../tools/synchro/utdf-reader.ts';
import { externalData } from '../external-data.ts';
import { relaxedTiming } from './crossroads.ts';
import { discoveryPort, Sandbox } from './processes.ts';

const tempe = externalData('field/tempe/UTDF.csv');
if (!existsSync(tempe)) console.log(`skipped Tempe's real nodes: ${tempe} does not exist`);

/** Arizona has no daylight saving time. */
const ZONE = { timeZone: 'America/Phoenix', offsetS: -7 * 3600 };
const SETTLE_MS = 900_000;

test.skipIf(!existsSync(tempe))(
  "coordinated greens end at the file's Yield times, counted from midnight",
  async ({ expect, onTestFinished }) => {
    const text = readFileSync(tempe, 'utf8');
    const rows = indexRows(text);
    const { district } = importUtdf(text, { name: 'tempe' });
    const controllers = readUtdfControllers(text)
      .filter((one) => one.isCoordinated)
      .slice(0, 3);
    const isChosen = ({ id }: { id: string }) => controllers.some((one) => one.id === id);
    const intersections = district.intersections.filter(isChosen);
    const plans = district.plans?.map((plan) => ({
      ...plan,
      intersections: plan.intersections.filter(isChosen),
    }));
    const sandbox = new Sandbox();
    onTestFinished(() => sandbox.clear());
    const discovery = { port: discoveryPort(0) };
    const { timeZone } = ZONE;
    sandbox.file('town.json', {
      name: 'tempe',
      timeZone,
      intersections,
      links: [],
      plans,
      discovery,
      timing: relaxedTiming,
    });

    const signals = controllers.flatMap(({ id, cycleS, referencePhases, movements }) => {
      const intersection = intersections.find((one) => one.id === id);
      if (!intersection?.node) throw new Error(`the import has no intersection ${id}`);
      const driver = sandbox.start('lamps', 'town.json', id, '--driver', 'memory', '--json');
      sandbox.start('node', 'town.json', intersection.node, '--lamps', 'own', '--json');
      return referencePhases.map((phase) => {
        const movement = movements.find(
          ({ protectedPhases }) => protectedPhases.join() === `${phase}`,
        );
        const group = (movement && findGroupId(intersection, movement)) ?? '';
        const yieldS = Number(rows.get(`[Phases] ${id} Yield`)?.[`D${phase}`]);
        return { driver, group, cycleS, yieldS };
      });
    });
    expect(signals.length).toBeGreaterThanOrEqual(3);

    const listErrorsS = ({ driver, group, cycleS, yieldS }: (typeof signals)[number]) => {
      const changes = driver.lines.flatMap((line) =>
        line.kind === 'lamps' ? { atS: line.t / 1000, lamps: line.lamps } : [],
      );
      const greens = findSpans(changes, ({ lamps }) => lamps[group]?.startsWith('green') === true);
      const lateS = greens
        .slice(-2)
        .map(({ untilS }) => mod(untilS + ZONE.offsetS, 86_400) - yieldS);
      return lateS.length < 2
        ? [Number.POSITIVE_INFINITY]
        : lateS.map((s) => Math.min(mod(s, cycleS), mod(-s, cycleS)));
    };
    await expect
      .poll(() => Math.max(...signals.flatMap(listErrorsS)), {
        timeout: SETTLE_MS,
        interval: 5_000,
      })
      .toBeLessThan(0.5);
    console.log(`errors (s): ${signals.flatMap(listErrorsS).map((s) => s.toFixed(2))}`);
  },
);
