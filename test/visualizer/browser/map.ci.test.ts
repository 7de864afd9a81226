/**
 * Reads the map's pixels in a real browser, and compares them with the lamps that were streamed to
 * it. The expected colours and shapes are stated here, independently of the drawing code.
 */
import type { Page } from 'playwright-core';
import { expect, onTestFinished, test } from 'vitest';
import type { Lamp, Lamps } from '../../../protocol/cabinet/lamp.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { Vector } from '../../../visualizer/model/geometry.ts';
import { servePage } from '../../../visualizer/server/page-server.ts';
import { PageStream } from '../../../visualizer/server/page-stream.ts';
import { createDemoDistrict } from '../../../visualizer/sources/districts.ts';
import { listSignals, locateArrow } from '../../../visualizer/views/map/arm.ts';
import { move } from '../../../visualizer/views/map/curve.ts';
import { focusOn } from '../../../visualizer/views/map/first-view.ts';
import { projectMap, toPixel } from '../../../visualizer/views/map/projection.ts';
import { buildMapScene } from '../../../visualizer/views/map/scene.ts';
import { listSignalSpots } from '../../../visualizer/views/map/signal-spots.ts';
import { BrowserFixture, open, WAIT_MS } from './chromium.ts';

const fixture = new BrowserFixture();

/** The colours of a lamp's head from top to bottom, and whether the middle of the head is unlit. */
const EXPECTED: Record<Lamp, { readonly colours: readonly string[]; readonly isHollow?: true }> = {
  green: { colours: ['green'] },
  greenPermissive: { colours: ['green'], isHollow: true },
  flashingGreen: { colours: ['green'] },
  amber: { colours: ['amber'] },
  flashingAmber: { colours: ['amber'], isHollow: true },
  red: { colours: ['red'] },
  flashingRed: { colours: ['red'], isHollow: true },
  redAmber: { colours: ['red', 'amber'] },
  dark: { colours: [] },
};
const LAMPS = Object.keys(EXPECTED) as Lamp[];

interface Probe extends Vector {
  readonly radius: number;
}

/** Returns the signal colours in a square around each probe, in the order of their first pixels. */
const readColours = (page: Page, probes: readonly Probe[]): Promise<string[][]> =>
  page.locator('.map canvas').evaluate((canvas: HTMLCanvasElement, squares) => {
    const context = canvas.getContext('2d');
    if (!context) return [];
    const classify = (r = 0, g = 0, b = 0) => {
      if (g > 190 && r < 80 && b < 150) return ['green'];
      if (r > 235 && b < 100) return g > 160 ? ['amber'] : g < 105 ? ['red'] : [];
      return [];
    };
    return squares.map(({ x, y, radius }) => {
      const size = 2 * radius + 1;
      const { data } = context.getImageData(
        Math.floor(x) - radius,
        Math.floor(y) - radius,
        size,
        size,
      );
      const found: string[] = [];
      for (let k = 0; k < data.length; k += 4)
        found.push(...classify(data[k], data[k + 1], data[k + 2]));
      return [...new Set(found)];
    });
  }, probes);

const openArterial = async () => {
  const district = createDemoDistrict('arterial');
  const stream = new PageStream(district, 'read-only');
  const server = await servePage(stream, { port: 0 });
  const { page, errors } = await open(fixture.browser, server.url);
  onTestFinished(async () => {
    await page.context().close();
    server.close();
  });
  // Flashing lamps are then lit steadily.
  await page.emulateMedia({ reducedMotion: 'reduce' });
  const canvas = page.locator('.map canvas');
  await page.locator('[data-intersection]').first().waitFor({ state: 'attached' });
  await canvas.focus();
  const show = ({ id }: Intersection, lamps: Lamps) =>
    stream.append({ t: Date.now(), node: id, kind: 'lamps', intersection: id, lamps });
  /** Selects the next intersection, zooms to it, and returns the size of the map. */
  const zoomToNext = async () => {
    await page.keyboard.press('n');
    // The side panel of a read-only page opens a moment after the selection, and narrows the map.
    await page.locator('.side-panel').waitFor({ state: 'visible' });
    await expect
      .poll(() => canvas.evaluate((one: HTMLCanvasElement) => one.width === one.clientWidth))
      .toBe(true);
    await page.keyboard.press('z');
    return canvas.evaluate(({ clientWidth: width, clientHeight: height }) => ({ width, height }));
  };
  return { page, errors, show, zoomToNext, scene: buildMapScene(district) };
};

test('each movement’s colour on the map equals its lamp, in every lamp state', async () => {
  const { page, errors, show, zoomToNext, scene } = await openArterial();
  for (const [index, site] of scene.layouts.entries()) {
    const size = await zoomToNext();
    const placed = projectMap(scene, focusOn(site, size), size).sites.get(site)!;
    const { groups } = site.intersection;
    const heads = listSignalSpots(placed);
    expect(new Set(heads.map(({ group }) => group)).size).toBe(groups.length);
    const arrows = site.arms.flatMap((arm) =>
      listSignals(arm).map((signal) => ({
        group: signal.group,
        at: toPixel(placed, move(locateArrow(arm, signal), arm.out, -0.15)),
      })),
    );
    const vehicleHeads = heads.filter(({ group }) => arrows.some((arrow) => arrow.group === group));
    // Each signal group of the first intersection shows every state. Neighbouring groups differ.
    for (let shift = 0; shift < (index === 0 ? LAMPS.length : 1); shift += 1) {
      const lamps = Object.fromEntries(
        groups.map(({ id }, k) => [id, LAMPS[(4 * k + shift + index) % LAMPS.length]!]),
      );
      show(site.intersection, lamps);
      const expected = (group: string) => EXPECTED[lamps[group]!];
      const probes = [
        ...heads.map(({ at, group }) => ({
          probe: { ...at, radius: Math.floor(placed.lanePx * 0.35) },
          colours: expected(group).colours,
        })),
        ...arrows.map(({ at, group }) => ({
          probe: { ...at, radius: 1 },
          colours: expected(group).colours.slice(0, 1),
        })),
        ...vehicleHeads
          .filter(({ group }) => lamps[group] !== 'redAmber')
          .map(({ at, group }) => ({
            probe: { x: at.x, y: at.y + 1, radius: 0 },
            colours: expected(group).isHollow ? [] : expected(group).colours,
          })),
      ];
      await expect
        .poll(
          () =>
            readColours(
              page,
              probes.map(({ probe }) => probe),
            ),
          { timeout: WAIT_MS },
        )
        .toEqual(probes.map(({ colours }) => colours));
    }
  }
  expect(errors).toEqual([]);
}, 120_000);

test('the map follows a drag, and the wheel zooms out to a symbol at the pointer', async () => {
  const { page, errors, show, zoomToNext, scene } = await openArterial();
  const { intersection } = scene.layouts[0]!;
  show(intersection, Object.fromEntries(intersection.groups.map(({ id }) => [id, 'amber'])));
  const { width, height } = await zoomToNext();
  const origin = (await page.locator('.map canvas').boundingBox())!;
  const target = { x: width / 2 - 150, y: height / 2 + 60 };
  await page.mouse.move(origin.x + width / 2, origin.y + height / 2);
  await page.mouse.down();
  await page.mouse.move(origin.x + target.x, origin.y + target.y, { steps: 3 });
  await page.mouse.up();
  await page.mouse.wheel(0, 3000);
  await expect
    .poll(() => readColours(page, [{ ...target, radius: 1 }]), { timeout: WAIT_MS })
    .toEqual([['amber']]);
  expect(errors).toEqual([]);
}, 60_000);
