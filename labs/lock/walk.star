# The randomized test of the lab kvlock. It catches locks that mishandle a lost request or reply.

# A message takes 4 ms, so the test can act while it is in flight.
steady = link(min = 4*ms, max = 4*ms)

def turns(c, client, lock, n, hold, log):
    """Acquires a lock n times, each for the duration `hold`. Appends "acquired" and "released" to the list `log`."""
    for _ in range(n):
        c.acquire(client, lock, within = 40 * s)
        log.append("acquired")
        c.sleep(hold)
        c.release(client, lock, within = 40 * s)
        log.append("released")

def random_walk(c, requests, outage):
    """Drops the requests or replies of one client, the victim, from its k-th request on, for each k up to `requests`.

    Meanwhile, a rival wants the lock. The network heals when the rival gets the lock, or after the duration `outage`.
    """
    # The rounds below wait for the victim's RPCs. First let both clients compete, to catch a lock that sends no RPCs.
    for t in [c.spawn(turns, c, i, "l", 1, 100 * ms, []) for i in [0, 1]]:
        t.join()

    moves = [(k, lost) for k in range(requests) for lost in ["request", "reply"]]
    for n, (k, lost) in enumerate(c.shuffle(moves)):
        victim, rival = c.shuffle([0, 1])
        lock = c.pick(["l", "l%d" % n])
        victim_log, rival_log = [], []
        before = c.client_rpcs(victim)
        threads = [c.spawn(turns, c, victim, lock, 2, 100 * ms, victim_log)] # Two turns add four items to the log.
        c.wait_until(lambda: c.client_rpcs(victim) > before + k or len(victim_log) == 4, every = 1 * ms)
        for i in range(c.servers):
            if lost == "request":
                c.cut(c.client(victim), i)
            else:
                c.cut(i, c.client(victim))
        threads.append(c.spawn(turns, c, rival, lock, 1, 600 * ms, rival_log))
        c.wait_until(lambda: rival_log, within = outage)
        c.sleep(c.rand(10 * ms, 100 * ms))
        c.heal()
        for t in threads:
            t.join()
