// The action "partition" describes the whole network, so it heals an earlier partition. Stored scripts and links rely
// on that. A user who divides the network again expects more parts, so this file spells out all of them.
import { findSides } from '../player/layout.ts';

/** Splits each of the two `halves` along the borders that the network already has. Nodes from `servers` up are clients. */
export function divideFurther(
  halves: number[][],
  servers: number,
  isCut: (from: number, to: number) => boolean,
): number[][] {
  const sides = findSides(servers, isCut);
  return halves.flatMap((half) => {
    const parts = sides.map((side) => side.filter((i) => half.includes(i)));
    const stranded: number[] = [];
    for (const client of half.filter((i) => i >= servers)) {
      const reached = parts.find((part) => part.some((i) => i < servers && !isCut(client, i)));
      (reached ?? stranded).push(client);
    }
    return [...parts, stranded].filter((part) => part.length > 0);
  });
}
