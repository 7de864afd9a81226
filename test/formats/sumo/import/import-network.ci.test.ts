/** Imports a SUMO network that is too large for a district. */
import { describe, expect, test } from 'vitest';
import { importText, twoLights } from '../read-fixture.ts';

describe('importing a network', () => {
  test('a network with too many traffic lights for a district is rejected', async () => {
    const [, inside = ''] = /<net[^>]*>([\s\S]*)<\/net>/.exec(twoLights) ?? [];
    const copy = (_: unknown, k: number) =>
      inside.replaceAll(/ (id|from|to|via|tl|incLanes)="([^"]*)"/g, (_, name, ids: string) => {
        return ` ${name}="${ids.replaceAll(/(^| )(:?)/g, `$1$2${k}-`)}"`;
      });
    const town = `<net>${Array.from({ length: 501 }, copy).join('')}</net>`;
    await expect(importText(town)).rejects.toThrow(
      'the network has 1002 traffic lights, but a district',
    );
  });
});
