// Tests the geometry of the cluster view: the positions of nodes, messages, menus and partition borders.
//
// computeLayout takes the numbers of servers and clients, a matrix of cut links, and the view's size. Servers are
// numbered before clients. In the matrix, cuts[from * nodes + to] is 1 if that link is cut.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { messagePath, positionPopover } from '../../src/player/layout.ts';
import {
  boxAround,
  computeStageLayout,
  logOffsets,
  overlap,
  stageSizes,
} from '../../src/player/stageLayout.ts';

const computeLayout = (
  servers: number,
  clients: number,
  cuts: Uint8Array,
  width: number,
  height: number,
  inset: number,
) => computeStageLayout(servers, clients, cuts, { width, height, inset }, true);

/**
 * Sizes of the cluster view in px: the width, the height, and the space reserved for the toolbar. The rows are for the
 * playground, a phone, the home page, a test result, and a lesson on a phone.
 */
const VIEW_SIZES = [
  [870, 690, 56],
  [390, 330, 50],
  [902, 420, 0],
  [664, 400, 0],
  [390, 258, 54],
] as const;

test('no message flies through a server that it is not for', () => {
  for (const [width, height, inset] of VIEW_SIZES)
    for (let servers = 1; servers <= 9; servers++)
      for (let clients = 1; clients <= 3; clients++) {
        const nodes = servers + clients;
        const l = computeLayout(servers, clients, new Uint8Array(nodes * nodes), width, height, inset);
        for (let from = 0; from < nodes; from++)
          for (let to = 0; to < nodes; to++) {
            if (from === to || (from >= servers && to >= servers)) continue;
            const path = messagePath(l, from, to, servers);
            for (let other = 0; other < servers; other++) {
              if (other === from || other === to) continue;
              const p = l.positions[other]!;
              for (let part = 0; part <= 1; part += 1 / 40) {
                const { x, y } = path(part);
                assert.ok(
                  Math.hypot(x - p.x, y - p.y) > l.radius,
                  `${width}x${height}, ${servers} servers, ${clients} clients: ${from} to ${to} through ${other}`,
                );
              }
            }
          }
      }
});

test('up to five servers never touch each other', () => {
  for (const [width, height, inset] of VIEW_SIZES)
    for (let servers = 2; servers <= 5; servers++) {
      const nodes = servers + 1;
      const l = computeLayout(servers, 1, new Uint8Array(nodes * nodes), width, height, inset);
      for (const [i, a] of l.positions.slice(0, servers).entries())
        for (const [j, b] of l.positions.slice(0, i).entries())
          assert.ok(
            Math.hypot(a.x - b.x, a.y - b.y) >= 2 * (l.radius + 7),
            `${width}x${height}, ${servers} servers: S${j + 1} and S${i + 1}`,
          );
    }
});

test('the button next to a server covers no server and no value', () => {
  for (const [width, height, inset] of VIEW_SIZES) {
    const l = computeLayout(5, 1, new Uint8Array(36), width, height, inset);
    for (let selected = 0; selected < 5; selected++) {
      const [w, h] = [104, 52];
      const at = positionPopover(l, l.positions[selected]!, { x: w, y: h }, 5);
      const name = `${width}x${height}, S${selected + 1}`;
      const far = Math.hypot(at.x - l.positions[selected]!.x, at.y - l.positions[selected]!.y);
      assert.ok(far < (width < 480 ? 220 : 120), `${name}: ${far} px away`);
      for (const [i, p] of l.positions.entries()) {
        const [above, below] = l.logsAbove[i] ? [30, 0] : [0, 30];
        const [left, top, bottom] = i < 5 ? [l.radius, l.radius + above, l.radius + below] : [40, 12, 26];
        const apart = Math.abs(at.x - p.x) >= w / 2 + left;
        const covers = !apart && at.y + h / 2 > p.y - top && at.y - h / 2 < p.y + bottom;
        assert.ok(!covers, `${name}: covers node ${i + 1}`);
      }
    }
  }
});

test('a partition moves no node, and its border separates exactly the disconnected servers', () => {
  for (const [width, height, inset] of VIEW_SIZES)
    for (let servers = 2; servers <= 5; servers++)
      // Try every partition. Bit i of the variable `left` is the side of server i.
      for (let left = 1; left < 1 << (servers - 1); left++) {
        const nodes = servers + 1; // one client, which can reach all servers
        const side = (i: number): number => (left >> i) & 1;
        const cuts = new Uint8Array(nodes * nodes);
        for (let i = 0; i < servers; i++)
          for (let j = 0; j < servers; j++) cuts[i * nodes + j] = side(i) === side(j) ? 0 : 1;

        const whole = computeLayout(servers, 1, new Uint8Array(nodes * nodes), width, height, inset);
        const l = computeLayout(servers, 1, cuts, width, height, inset);
        const what = `${width}x${height}, ${servers} servers, ${left.toString(2)}`;
        assert.deepEqual(l.positions, whole.positions, what);
        assert.deepEqual(
          [whole.partitionBorders, whole.crossBorderLinks, whole.cutLinks, l.cutLinks, l.oneWayLinks],
          [[], [], [], [], []],
        );
        assert.ok(l.partitionBorders.length > 0, what);
        for (const [i, j] of l.crossBorderLinks)
          assert.ok(i === servers || j === servers || side(i) === side(j), what);
        for (const [a, b] of l.partitionBorders)
          for (const p of l.positions.slice(0, servers))
            for (let part = 0; part <= 1; part += 1 / 40) {
              const q = { x: a.x + (b.x - a.x) * part, y: a.y + (b.y - a.y) * part };
              assert.ok(
                Math.hypot(p.x - q.x, p.y - q.y) > l.radius,
                `${what}: a partition border crosses a server`,
              );
            }
      }
});

test('a client is drawn in the partition of the servers that it can reach', () => {
  // The sides of S1, S2, S3, C1 and C2. The partition separates S1 and C1 from the other nodes.
  const side = [0, 1, 1, 0, 1];
  const cuts = Uint8Array.from({ length: 25 }, (_, k) => Number(side[Math.floor(k / 5)] !== side[k % 5]));
  for (const [width, height, inset] of VIEW_SIZES.filter(([, h]) => h > 300)) {
    const l = computeLayout(3, 2, cuts, width, height, inset);
    assert.deepEqual([l.crossBorderLinks, l.cutLinks, l.oneWayLinks], [[], [], []], `${width}x${height}`);
    assert.ok(l.partitionBorders.length > 0);
  }
});

test('a cut in one direction shows which one still works', () => {
  const cuts = new Uint8Array(9);
  cuts[2 * 3 + 1] = 1;
  const l = computeLayout(3, 0, cuts, ...VIEW_SIZES[0]);
  assert.deepEqual([l.cutLinks, l.oneWayLinks], [[[2, 1]], [[1, 2]]]);
});

test('a server that hears nobody is not drawn behind a border, because the others still hear it', () => {
  const cuts = new Uint8Array(25);
  for (let from = 1; from < 5; from++) cuts[from * 5] = 1;
  const l = computeLayout(5, 0, cuts, ...VIEW_SIZES[0]);
  assert.deepEqual(l.partitionBorders, []);
  assert.deepEqual(l.cutLinks.map(String), ['1,0', '2,0', '3,0', '4,0']);
  assert.deepEqual(l.oneWayLinks.map(String), ['0,1', '0,2', '0,3', '0,4']);
});

test('a cut between a client and any one server is drawn', () => {
  for (let server = 0; server < 5; server++) {
    const cuts = new Uint8Array(36);
    cuts[5 * 6 + server] = cuts[server * 6 + 5] = 1;
    const l = computeLayout(5, 1, cuts, ...VIEW_SIZES[0]);
    assert.ok(l.cutLinks.length + l.partitionBorders.length > 0, `S${server}`);
  }
});

test('in a box of any size, no server or log touches another one or leaves the view', () => {
  for (const width of [320, 360, 390, 450, 700, 1400])
    for (let height = 220; height <= 900; height += 10)
      for (let servers = 1; servers <= 9; servers++) {
        const l = computeLayout(servers, 0, new Uint8Array(servers ** 2), width, height, 54);
        const sizes = stageSizes(l.radius);
        const boxes = l.positions.flatMap((p, i) => {
          const y = p.y + logOffsets(sizes, l.logsAbove[i]!, false).log + sizes.cellHeight / 2;
          return [
            boxAround(p, 2 * l.radius, 2 * l.radius),
            boxAround({ x: p.x, y }, l.logWidth, sizes.cellHeight),
          ];
        });

        for (const a of boxes) {
          const isInside = overlap(a, l.bounds) > a.width * a.height - 1;
          assert.ok(
            isInside && boxes.every((b) => a === b || overlap(a, b) === 0),
            `${width}x${height}, ${servers} servers`,
          );
        }
      }
});

test('on a phone, the messages between the ends of the upper row stay between the rows', () => {
  for (let height = 220; height <= 500; height += 10) {
    const l = computeLayout(5, 0, new Uint8Array(25), 390, height, 54);
    for (const path of [messagePath(l, 1, 4, 5), messagePath(l, 4, 1, 5)])
      assert.ok(path(0.5).y > l.positions[0]!.y && path(0.5).y < l.positions[2]!.y, `height ${height}`);
  }
});

test('a window at 200 % zoom draws five servers at full size', () => {
  assert.equal(computeLayout(5, 0, new Uint8Array(25), 420, 240, 0).zoom, 1);
});

test('one client’s cut link doesn’t look as if it cut off the other client', () => {
  const cuts = new Uint8Array(16);
  cuts[2 * 4 + 1] = cuts[1 * 4 + 2] = 1;
  const l = computeLayout(2, 2, cuts, ...VIEW_SIZES[0]);
  assert.deepEqual([l.partitionBorders, l.cutLinks], [[], [[2, 1]]]);
});
