// This file computes the geometry of the cluster view (ClusterView.svelte): the borders between network partitions,
// the paths of messages and the position of a menu. stageLayout.ts places the nodes, and defines the unit of length.
//
// The nodes are drawn on a rounded rectangle, the bounds. Servers keep their positions when links are cut. Instead,
// the rectangle is divided into regions: a node's region is the area closer to it than to any other node (its Voronoi
// cell). A border is drawn between adjacent regions whose nodes can't communicate.
//
// Nodes are numbered from 0: first the servers, then the clients. For n nodes, cuts[from * n + to] is 1 if the link is
// cut in that direction.

import type { Box, Point } from './geometry.ts';

/**
 * How the nodes stand. Only lessons leave the ring:
 * - hub: S0 stands between the clients and the other servers.
 * - facing: a row of servers faces a row of clients.
 * - rows: the servers form a column, and their logs are aligned next to it, as in the Raft paper's figures.
 */
export type Arrangement = 'ring' | 'hub' | 'facing' | 'rows';

export interface Layout {
  arrangement: Arrangement;
  width: number;
  height: number;
  /** The magnification. One unit of length is this many px. */
  zoom: number;
  /** The radius of a server's icon. */
  radius: number;
  /** The rectangle on which the nodes are drawn. */
  bounds: Box;
  /** The areas of the groups of servers, if there are several groups. */
  groupAreas: Box[];
  /** The centres of the nodes, indexed by node ID. */
  positions: Point[];
  /** The width of a log, and for each server whether its log is above it. */
  logWidth: number;
  logsAbove: boolean[];
  /** The number of characters that fit below a client. */
  clientTextLength: number;
  /** The line segments that separate nodes that can't communicate. */
  partitionBorders: [Point, Point][];
  /** Pairs of nodes that can communicate although borders lie between them. They are drawn as bridges. */
  crossBorderLinks: [number, number][];
  /**
   * The cut links to cross out, as [from, to]. No partition border shows these cuts, because the two nodes are still
   * connected through other servers, or in the other direction.
   */
  cutLinks: [number, number][];
  /** Links, as [from, to], that work only in this direction. */
  oneWayLinks: [number, number][];
  /** The results of messagePath, keyed by "from to". */
  pathCache: Map<string, MessagePath>;
}

/** A curve. It maps a message's progress, from 0 to 1, to the message's position. */
export type MessagePath = (fraction: number) => Point;

/** The fraction of its path at which a cut link, and a labelled message that is lost, are crossed out. */
export const LOST_AT = 0.5;

/** A cluster view narrower than this uses smaller icons and margins. */
export const COMPACT_WIDTH = 480;
/** The space below a server for its log and one line of text, by icon size. */
const SPACE_BELOW = { large: 56, small: 50 };
/** The distance by which partition borders extend beyond the bounds. */
const BORDER_OVERHANG = 40;

/** Returns the sets of servers that are connected, directly or indirectly, by links that work both ways. */
export function findPartitions(servers: number, cut: (from: number, to: number) => boolean): number[][] {
  return findConnectedComponents(servers, (i, j) => !cut(i, j) && !cut(j, i));
}

/** Returns the groups of servers between which nothing gets through. A link that works one way joins its two ends. */
export function findSides(servers: number, cut: (from: number, to: number) => boolean): number[][] {
  return findConnectedComponents(servers, (i, j) => !cut(i, j) || !cut(j, i));
}

/** Returns the connected components of the graph with the vertices 0 to n - 1 and the edges given by `joined`. */
function findConnectedComponents(n: number, joined: (i: number, j: number) => boolean): number[][] {
  const all: number[][] = [];
  const seen = new Set<number>();
  for (let first = 0; first < n; first++) {
    if (seen.has(first)) continue;
    const group = [first];
    seen.add(first);
    for (const i of group) {
      for (let j = 0; j < n; j++) {
        if (seen.has(j) || !joined(i, j)) continue;
        seen.add(j);
        group.push(j);
      }
    }
    all.push(group.sort((a, b) => a - b));
  }
  return all;
}

type Network = Pick<Layout, 'partitionBorders' | 'crossBorderLinks' | 'cutLinks' | 'oneWayLinks'>;

/** Lays out the network of a single Raft group. It may move clients in `positions` next to the servers they reach. */
export function connectNodes(
  servers: number,
  positions: Point[],
  cuts: Uint8Array,
  bounds: Box,
  radius: number,
  regionShift: number,
): Network {
  if (!onlyClientsCut(servers, positions.length, cuts))
    moveClientsToReachableServers(bounds, radius, servers, positions, cuts);
  return layOutPartitions(servers, positions, cuts, bounds, regionShift, false);
}

/**
 * Reports whether the cuts affect only some of the clients: all links between servers work, and at least one client
 * reaches every server.
 *
 * In that case, the layout crosses out the individual links of a partly disconnected client. A border between that
 * client and the servers would seem to cut off the fully connected client too.
 */
function onlyClientsCut(servers: number, nodes: number, cuts: Uint8Array): boolean {
  const connected = Array.from({ length: nodes }, (_, i) =>
    [...Array(servers).keys()].every((s) => !cuts[i * nodes + s] && !cuts[s * nodes + i]),
  );
  return !connected.slice(0, servers).includes(false) && connected.slice(servers).includes(true);
}

/**
 * If a client is cut off from the server nearest to it, moves the client next to a server that it can reach. The
 * client stays in place if there is no free spot.
 */
function moveClientsToReachableServers(
  bounds: Box,
  radius: number,
  servers: number,
  positions: Point[],
  cuts: Uint8Array,
): void {
  const n = positions.length;
  const distance = (a: Point, b: Point): number => Math.hypot(a.x - b.x, a.y - b.y);
  const serverPositions = positions.slice(0, servers);
  for (let c = servers; c < n; c++) {
    const reachableServers = serverPositions.filter((_, s) => !cuts[c * n + s] && !cuts[s * n + c]);
    const nearest = Math.min(...serverPositions.map((s) => distance(s, positions[c]!)));
    if (
      reachableServers.length === 0 ||
      reachableServers.some((s) => distance(s, positions[c]!) < nearest + 1)
    )
      continue;

    const offset = radius < 25 ? 66 : 103;
    const spot = reachableServers
      .flatMap((s) => [offset, -offset].map((by) => ({ x: s.x + by, y: s.y })))
      .find(
        (p) =>
          p.x > bounds.x + 40 &&
          p.x < bounds.x + bounds.width - 40 &&
          positions.every((o, i) => i === c || distance(o, p) >= offset - 1),
      );
    if (spot) positions[c] = spot;
  }
}

/**
 * Computes the borders, bridges and crossed-out links that show the state of the network. `regionShift` moves the
 * centre of each server's region down.
 */
export function layOutPartitions(
  servers: number,
  positions: Point[],
  cuts: Uint8Array,
  bounds: Box,
  regionShift: number,
  grouped: boolean,
): Network {
  const n = positions.length;
  const found: Network = {
    partitionBorders: [],
    crossBorderLinks: [],
    cutLinks: [],
    oneWayLinks: [],
  };
  if (!cuts.includes(1)) return found;

  const cut = (from: number, to: number): boolean => cuts[from * n + to] === 1;
  // A border means that nothing gets through, so a link that works in one direction still joins its two nodes.
  const linked = (i: number, j: number): boolean => !cut(i, j) || !cut(j, i);
  const partitionOf = new Map(findSides(servers, cut).flatMap((g, k) => g.map((i) => [i, k])));
  const reachableServers = (c: number): number[] => [...partitionOf.keys()].filter((s) => linked(c, s));
  const onSameSide = (i: number, j: number): boolean => {
    if (i < servers && j < servers) return partitionOf.get(i) === partitionOf.get(j);
    // Two clients are on the same side if they reach the same servers.
    return i < servers || j < servers
      ? linked(i, j)
      : String(reachableServers(i)) === String(reachableServers(j));
  };

  // Choose the nodes that get a region (a Voronoi cell). Borders are drawn only between regions. A client that reaches
  // all servers gets no region, so it may appear on either side of a border. In a run with several groups, the clients
  // are so close together that every client needs a region.
  const crossedOut = onlyClientsCut(servers, n, cuts);
  const needsRegion = (c: number): boolean =>
    crossedOut ? reachableServers(c).length === 0 : reachableServers(c).length < servers;
  const regionOwners = positions.flatMap((_, i) => (grouped || i < servers || needsRegion(i) ? [i] : []));

  // Compute the centre (site) of each region.
  const sites = regionOwners.map((i) => ({
    x: positions[i]!.x,
    y: positions[i]!.y + (i < servers ? regionShift : 0),
  }));

  // Join two adjacent regions if their nodes are on the same side of the partition. Otherwise, add a border.
  const joined = new Set<string>();
  for (const [a, i] of regionOwners.entries())
    for (const [b, j] of regionOwners.entries()) {
      const line = a < b && findBorder(sites, a, b, bounds);
      if (!line) continue;
      if (onSameSide(i, j)) joined.add(`${a} ${b}`).add(`${b} ${a}`);
      else found.partitionBorders.push(line);
    }

  // Joined regions form an area. The nodes of one network partition may lie in several separate areas. To show that
  // they can communicate, add a bridge from each area except the first to the nearest reachable server in another
  // area.
  const linkLength = ([i, j]: [number, number]): number =>
    Math.hypot(positions[i]!.x - positions[j]!.x, positions[i]!.y - positions[j]!.y);
  const areas = findConnectedComponents(regionOwners.length, (a, b) => joined.has(`${a} ${b}`)).map((g) =>
    g.map((a) => regionOwners[a]!),
  );
  for (const area of areas.slice(1)) {
    // A bridge starts at a client only if the area contains no server.
    const from = area.some((i) => i < servers) ? area.filter((i) => i < servers) : area;
    const candidates = from.flatMap((i) =>
      [...partitionOf.keys()].flatMap((j): [number, number][] =>
        !area.includes(j) && linked(i, j) ? [[i, j]] : [],
      ),
    );
    const nearest = candidates.sort((a, b) => linkLength(a) - linkLength(b))[0];
    const alreadyAdded = found.crossBorderLinks.some(([i, j]) => i === nearest?.[1] && j === nearest[0]);
    if (nearest && !alreadyAdded) found.crossBorderLinks.push(nearest);
  }

  // Find the cuts that the borders don't show.
  const oneWayCuts: [number, number][] = [];
  for (let i = 0; i < n; i++)
    for (let j = 0; j < n; j++) {
      if (!cut(i, j) || i === j || (i >= servers && j >= servers)) continue;
      if (!cut(j, i)) {
        oneWayCuts.push([i, j]);
      } else if (i < j && j < servers && onSameSide(i, j)) {
        found.cutLinks.push([i, j]);
      } else if (i >= servers) {
        // Client i is cut off from server j, but may reach other servers of j's partition. Cross the link out in that
        // case, unless a border already runs between the two nodes.
        const reachesPartition = reachableServers(i).some((s) => onSameSide(s, j));
        const sharedBorder =
          regionOwners.includes(i) && findBorder(sites, regionOwners.indexOf(i), j, bounds);
        if (reachesPartition && !sharedBorder && !grouped) found.cutLinks.push([i, j]);
      }
    }

  for (const [i, j] of thinOut(oneWayCuts, positions)) {
    found.cutLinks.push([i, j]);
    found.oneWayLinks.push([j, i]);
  }
  return found;
}

/** More one-way links than this would hide the cluster. */
const MAX_ONE_WAY_LINKS = 8;

/** Returns the links to draw. If there are too many, keeps the shortest one of each sender and of each receiver. */
function thinOut(links: [number, number][], positions: Point[]): [number, number][] {
  if (links.length <= MAX_ONE_WAY_LINKS) return links;

  const length = ([i, j]: [number, number]): number =>
    Math.hypot(positions[i]!.x - positions[j]!.x, positions[i]!.y - positions[j]!.y);
  const kept: [number, number][] = [];
  for (const [from, to] of links.toSorted((a, b) => length(a) - length(b)))
    if (!kept.some(([i]) => i === from) || !kept.some(([, j]) => j === to)) kept.push([from, to]);
  return kept;
}

/**
 * Returns the line segment between the regions of sites i and j, or null if the regions are not adjacent. It starts
 * with the perpendicular bisector of the two sites, and removes the parts that are closer to a third site or too far
 * outside the bounds.
 */
function findBorder(sites: Point[], i: number, j: number, bounds: Box): [Point, Point] | null {
  const a = sites[i]!;
  const b = sites[j]!;
  const middle = { x: (a.x + b.x) / 2, y: (a.y + b.y) / 2 };
  const along = { x: a.y - b.y, y: b.x - a.x };
  let from = -Infinity;
  let to = Infinity;

  /** Shortens the segment to the points p for which x * p.x + y * p.y <= limit. */
  const clipToHalfPlane = (x: number, y: number, limit: number): void => {
    const slope = x * along.x + y * along.y;
    const room = limit - x * middle.x - y * middle.y;
    if (Math.abs(slope) < 1e-9) to = room < 0 ? -Infinity : to;
    else if (slope > 0) to = Math.min(to, room / slope);
    else from = Math.max(from, room / slope);
  };

  for (const [k, o] of sites.entries())
    if (k !== i && k !== j)
      clipToHalfPlane(2 * (o.x - a.x), 2 * (o.y - a.y), o.x * o.x + o.y * o.y - a.x * a.x - a.y * a.y);
  clipToHalfPlane(1, 0, bounds.x + bounds.width + BORDER_OVERHANG);
  clipToHalfPlane(-1, 0, BORDER_OVERHANG - bounds.x);
  clipToHalfPlane(0, 1, bounds.y + bounds.height + BORDER_OVERHANG);
  clipToHalfPlane(0, -1, BORDER_OVERHANG - bounds.y);

  const pointAt = (fraction: number): Point => ({
    x: middle.x + fraction * along.x,
    y: middle.y + fraction * along.y,
  });
  return (to - from) * Math.hypot(along.x, along.y) > 2 ? [pointAt(from), pointAt(to)] : null;
}

/** The distance that a popover keeps from the edge of the view and from a server. */
const POPOVER_MARGIN = 4;

/** Returns the height of the tallest popover that fits below all servers. */
export function heightBelowServers(l: Layout, servers: number): number {
  const lowest = Math.max(...l.positions.slice(0, servers).map((p) => p.y));
  return l.height - lowest - l.radius - 2 * POPOVER_MARGIN;
}

const sum = (values: number[]): number => values.reduce((a, b) => a + b, 0);

/** Returns the coordinates from `first` to `last` in steps of 6. Both are included, unless `last` is smaller. */
const gridLine = (first: number, last: number): number[] => [
  ...Array.from({ length: Math.max(0, Math.ceil((last - first) / 6)) }, (_, i) => first + 6 * i),
  Math.max(first, last),
];

/**
 * Returns the centre for a popover of the given size near `anchor`. It tries all positions on a grid. The first
 * priority is to keep the anchor visible, and the second to cover no server. Beyond that, the popover should be close
 * to the anchor, and cover as little as possible of the logs and the clients.
 */
export function positionPopover(l: Layout, anchor: Point, size: Point, servers: number): Point {
  const { x: w, y: h } = size;
  const below = SPACE_BELOW[l.radius < 25 ? 'small' : 'large'];
  const nodeBoxes = l.positions.map(({ x, y }, i) =>
    i < servers
      ? {
          x,
          y: y + (l.logsAbove[i] ? -1 : 1) * (below / 2 - 4),
          width: 2 * l.radius + 16,
          height: 2 * l.radius + below + 8,
        }
      : { x, y: y + 8, width: 96, height: 44 },
  );
  if (l.arrangement === 'rows')
    for (const { x, y } of l.positions) nodeBoxes.push({ x: x + 100, y, width: 140, height: 2 * l.radius });
  const overlap = (a: number, b: number, size: number): number => Math.max(0, size / 2 - Math.abs(a - b));

  const serverPositions = l.positions.slice(0, servers);
  const iconSize = 2 * (l.radius + POPOVER_MARGIN);
  const columns = gridLine(w / 2 + POPOVER_MARGIN, l.width - w / 2 - POPOVER_MARGIN);
  const rows = gridLine(l.bounds.y + h / 2 + POPOVER_MARGIN, l.height - h / 2 - POPOVER_MARGIN);

  let best = { x: 0, y: 0, cost: Number.POSITIVE_INFINITY };
  for (const x of columns)
    for (const y of rows) {
      const gap = Math.hypot(
        Math.max(0, Math.abs(x - anchor.x) - w / 2 - l.radius),
        Math.max(0, Math.abs(y - anchor.y) - h / 2 - l.radius),
      );
      // A server's log shows the effect of an action, so it matters more than a client.
      const covered = nodeBoxes.map(
        (t, i) => (i < servers ? 4 : 1) * overlap(x, t.x, w + t.width) * overlap(y, t.y, h + t.height),
      );
      const coveredIcon = (p: Point): number => overlap(x, p.x, w + iconSize) * overlap(y, p.y, h + iconSize);
      const cost =
        1e7 * coveredIcon(anchor) + 1e4 * sum(serverPositions.map(coveredIcon)) + 4 * gap + sum(covered);
      if (cost < best.cost) best = { x, y, cost };
    }
  return best;
}

/**
 * The sideways offsets to try for the middle of a message's path, in order of preference. The list omits 0, because
 * straight paths would overlap for the two directions of a link.
 */
const BENDS = [8, 40, -40, 72, -72, 104, -104, 136, -136, 168, -168];
/** The offsets for a path within one row of servers. The smallest fits between the rows of a low stage. */
const INWARD_BENDS = [40, 72, 18];

/** Returns the path of a message from the sender's edge to the receiver's edge, curving around other servers. */
export function messagePath(l: Layout, from: number, to: number, servers: number): MessagePath {
  const key = `${from} ${to}`;
  const known =
    l.pathCache.get(key) ??
    (l.arrangement === 'rows' ? arcPath(l, from, to) : findPath(l, from, to, servers));
  l.pathCache.set(key, known);
  return known;
}

/** Returns the points of an SVG polyline that follows a path between two fractions of its length. */
export function pathPoints(path: MessagePath, from: number, to: number): string {
  const points = Array.from({ length: 17 }, (_, i) => path(from + ((to - from) * i) / 16));
  return points.map((p) => `${p.x},${p.y}`).join(' ');
}

/** Returns an arc on the left of a column of servers. A longer way swings out further, so that arcs don't cross. */
function arcPath(l: Layout, from: number, to: number): MessagePath {
  const [a, b] = [l.positions[from]!, l.positions[to]!];
  const start = a.x - l.radius - 8;
  const reach =
    Math.min(start - 16, 100) * (Math.abs(to - from) / l.positions.length + (from < to ? 0.2 : 0.1));
  return (fraction) => ({
    x: start - reach * Math.sin(Math.PI * fraction),
    y: a.y + ((b.y - a.y) * (1 - Math.cos(Math.PI * fraction))) / 2,
  });
}

/** Returns the straightest path that avoids all other servers, or else the path that stays farthest from them. */
function findPath(l: Layout, from: number, to: number, servers: number): MessagePath {
  const a = l.positions[from]!;
  const b = l.positions[to]!;
  const dx = b.x - a.x;
  const dy = b.y - a.y;
  const d = Math.hypot(dx, dy) || 1;

  const margin = (node: number): number => (node < servers || l.arrangement !== 'ring' ? l.radius + 16 : 26);
  const start = Math.min(margin(from), d / 3) / d;
  const end = 1 - Math.min(margin(to), d / 3) / d;
  const bentPath =
    (by: number): MessagePath =>
    (fraction) => {
      const s = start + (end - start) * fraction;
      const bend = Math.sin(Math.PI * s) * by;
      return { x: a.x + dx * s - (dy / d) * bend, y: a.y + dy * s + (dx / d) * bend };
    };

  const others = l.positions.slice(0, servers).filter((p) => p !== a && p !== b);
  // The logs are on the outside of the two rows, so a path within a row swerves towards the other row.
  const inOneRow =
    l.arrangement === 'ring' &&
    l.groupAreas.length === 0 &&
    from < servers &&
    l.logsAbove[from] === l.logsAbove[to];
  const inwards = Math.sign(l.logsAbove[from] ? dx : -dx);
  const bends = inOneRow ? [BENDS[0]!, ...INWARD_BENDS.map((by) => by * inwards)] : BENDS;

  // A link inside a partition also bends around the corners of the border, if a slight bend is enough.
  if (l.partitionBorders.length > 0) {
    const isFree = (path: MessagePath): boolean =>
      clearance(path, others) > l.radius + 8 && !touchesBorder(path, l.partitionBorders);
    const path = bends.slice(0, 5).map(bentPath).find(isFree);
    if (path) return path;
  }

  // A hub is larger than the other servers, and has text above and below it.
  const wantedClearance = l.arrangement === 'hub' ? 2.4 * l.radius : l.radius + 8;
  let best = bentPath(BENDS[0]!);
  let bestClearance = -1;
  for (const by of bends) {
    const path = bentPath(by);
    const pathClearance = clearance(path, others);
    if (pathClearance > wantedClearance) return path;
    if (pathClearance > bestClearance) {
      best = path;
      bestClearance = pathClearance;
    }
  }
  return best;
}

/** Reports whether a path crosses one of the borders, or comes closer to it than the border is wide. */
function touchesBorder(path: MessagePath, borders: [Point, Point][]): boolean {
  const points = Array.from({ length: 49 }, (_, i) => path(i / 48));
  return borders.some(([a, b]) => {
    const [dx, dy] = [b.x - a.x, b.y - a.y];
    return points.some(({ x, y }) => {
      const along = Math.max(0, Math.min(1, ((x - a.x) * dx + (y - a.y) * dy) / (dx * dx + dy * dy)));
      return Math.hypot(a.x + along * dx - x, a.y + along * dy - y) < 13;
    });
  });
}

/** Returns the approximate distance between a path and the nearest of the given positions. */
function clearance(path: MessagePath, positions: Point[]): number {
  let least = Number.POSITIVE_INFINITY;
  for (let fraction = 0; fraction <= 1; fraction += 1 / 16) {
    const { x, y } = path(fraction);
    for (const p of positions) least = Math.min(least, Math.hypot(x - p.x, y - p.y));
  }
  return least;
}
