// Tests the position of the menu that opens on a selected node in the cluster view.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { positionPopover } from '../../src/player/layout.ts';
import { computeStageLayout } from '../../src/player/stageLayout.ts';

test('on a phone, no menu covers its own server or client', () => {
  // These are the sizes of the cluster view in a lesson and in the playground, in px.
  for (const [width, height] of [
    [390, 258],
    [390, 312],
    [360, 330],
  ] as const)
    for (let servers = 1; servers <= 9; servers++)
      for (const clients of [0, 1, 2]) {
        const l = computeStageLayout(
          servers,
          clients,
          new Uint8Array((servers + clients) ** 2),
          { width, height, inset: 54 },
          true,
        );
        // Try menus of three widths, each 56 px high.
        for (const w of [104, 224, 340])
          for (const [i, p] of l.positions.entries()) {
            const at = positionPopover(l, p, { x: w / l.zoom, y: 56 / l.zoom }, servers);
            assert.ok(
              Math.abs(at.x - p.x) >= w / 2 / l.zoom + l.radius ||
                Math.abs(at.y - p.y) >= 28 / l.zoom + l.radius,
              `${width}x${height}, ${servers} servers, ${clients} clients: ${w} px cover node ${i}`,
            );
          }
      }
});
