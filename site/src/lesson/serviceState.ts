// A TypeScript port of the key/value and lock state machine in wasm/internal/toys/service.go.
//
// The lessons show each server's client sessions and lock, but the trace doesn't record that state. Adding it to the
// trace would change the hash of every shared run. So nodeCards.ts recomputes the state by replaying the applied log
// entries through this class. tests/unit/nodeCards.test.ts compares the result with the Go servers' snapshots.

export class ServiceState {
  /** The last request of each client, by the client's name. */
  readonly sessions = new Map<string, { serial: string; result: string }>();
  /** `holder` is '' if the lock is free. `untilMs` is the end of the lease, or 0. `token` is the fencing token. */
  lock = { holder: '', untilMs: 0, token: 0 };
  private readonly values = new Map<string, string>();

  /** Restores the state from a snapshot in the text format of the Go service. */
  constructor(snapshot = '') {
    for (const line of snapshot.split('\n')) {
      const [kind, first = '', ...rest] = line.split(' ');
      if (kind === 'value') this.values.set(first, rest.join(' '));
      if (kind === 'lock')
        this.lock = { holder: rest[1] ?? '', untilMs: Number(first), token: Number(rest[0]) };
      if (kind === 'done') this.sessions.set(first, { serial: rest[0]!, result: rest.slice(1).join(' ') });
    }
  }

  /**
   * Applies a log entry such as "add x 100 #C1.2", where the suffix means request 2 of client C1. If `deduplicates` is
   * true, a repeat of the client's last request is ignored.
   */
  apply(entry: string, deduplicates: boolean): void {
    const [, operation, client = '', serial = ''] = /^(.*) #(C\d+)\.(\d+)$/.exec(entry) ?? [];
    if (!operation || (deduplicates && this.sessions.get(client)?.serial === serial)) return;
    this.sessions.set(client, { serial, result: this.execute(client, operation) });
  }

  private execute(client: string, operation: string): string {
    const [verb, key = '', ...rest] = operation.split(' ');
    const value = rest.join(' ');
    switch (verb) {
      case 'get':
        return this.values.get(key) ?? '';
      case 'add':
        this.values.set(key, String(parseInteger(this.values.get(key)) + parseInteger(value)));
        return this.values.get(key)!;
      case 'lock':
        return this.acquire(client, key);
      case 'unlock':
        if (this.lock.holder === client) this.lock.holder = '';
        return 'released';
      case 'write':
        // The operation is "write TEXT [TOKEN]". A write with an outdated fencing token is refused.
        if (value !== '' && parseInteger(value) < this.lock.token) return 'refused';
        this.values.set('file', key);
        return 'ok';
      default:
        this.values.set(key, value);
        return 'ok';
    }
  }

  /** Tries to take the lock. `lease` is the lease's start and end in ms, such as "1200-3200", or '' for no lease. */
  private acquire(client: string, lease: string): string {
    const { holder, untilMs, token } = this.lock;
    const [from, until] = lease.split('-');
    const expired = lease !== '' && parseInteger(from) >= untilMs;
    if (holder !== '' && holder !== client && !expired) return 'refused';

    this.lock.holder = client;
    if (lease === '') return 'granted';
    this.lock = { holder: client, untilMs: parseInteger(until), token: token + 1 };
    return `granted ${token + 1}`;
  }
}

const parseInteger = (text = ''): number => (/^[+-]?\d+$/.test(text) ? Number(text) : 0);
