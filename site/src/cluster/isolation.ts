// The buttons "Cut off" and "Heal its links" need one action for each direction. A script doesn't record that those
// actions belong together, so this file both writes them and recognizes them.

/** Returns the actions that cut a server off from all other servers, one per line. */
export const isolationLines = (server: string): string => `cut ${server} all\ncut all ${server}`;

/** Returns the actions that heal a server's links. The word "all" stands only for servers, so clients are named. */
export function reconnectionLines(server: string, clients: readonly string[]): string {
  const peers = clients.length > 0 ? ['all', clients.join()] : ['all'];
  return peers.map((peer) => `heal ${server} ${peer}\nheal ${peer} ${server}`).join('\n');
}

interface Timed {
  at: number;
  line: string;
}

/** Joins the actions that one press of a button made into one element, whose `line` has one action per line. */
export function groupActions(actions: readonly Timed[]): Timed[] {
  const groups: Timed[] = [];
  for (let i = 0; i < actions.length;) {
    const { at, line } = actions[i]!;
    const server = line.split(' ')[1] ?? '';
    const clients = actions[i + 2]?.line.split(' ')[2]?.split(',') ?? [];
    const followsHere = (lines: string): boolean =>
      lines.split('\n').every((wanted, k) => actions[i + k]?.at === at && actions[i + k]!.line === wanted);

    const candidates = [
      isolationLines(server),
      reconnectionLines(server, clients),
      reconnectionLines(server, []),
    ];
    const lines = candidates.find(followsHere) ?? line;
    groups.push({ at, line: lines });
    i += lines.split('\n').length;
  }
  return groups;
}
