
# These tests are appended to steps.star. Each is a schedule in which one exercise's solution can break an assumption
# of the provided code in another exercise.

def refuse_late(c, back): # The snapshot leaves out the last `back` entries.
    """A refusal arrives after the follower is repaired, and after the leader has taken a snapshot."""
    old = c.wait_leader()
    new, f = [i for i in range(3) if i != old]
    c.crash(f)
    for _ in range(3):
        c.commit(servers = 2)
    c.restart(old)
    c.block(old, new, "call")
    wins(c, new)
    c.unblock(old, new)

    c.block(f, new, "reply")
    c.restart(f)
    c.sleep(280 * ms)                          # f refuses two or three heartbeats
    c.deliver(f, new, "reply")                 # the first refusal: the leader sends entries 1 to 3
    c.sleep(15 * ms)
    c.deliver(f, new, "reply", newest = True)  # f confirms index 3
    c.sleep(1 * ms)
    c.snapshot(new, back = back)
    c.sleep(1 * ms)
    c.deliver(f, new, "reply")                 # the second refusal: nextIndex goes back to 1
    c.crash(old)
    c.unblock(f, new)
    c.commit(servers = 2)                      # two of three servers are up, on a perfect network

def late_refusal(c):
    refuse_late(c, back = 0)

def late_refusal_below_match(c):
    refuse_late(c, back = 1)

def two_snapshots(c):
    """A follower installs a second snapshot while the first one still waits for its service."""
    l = c.wait_leader()
    f = (l + 1) % 3
    c.commit(servers = 3)
    c.pause_apply(f)
    for _ in range(2):
        c.block(l, f)
        c.commit(servers = 2)
        c.snapshot(l)
        c.sleep(110 * ms)
        c.deliver(l, f, "call", newest = True)
        c.sleep(5 * ms)
    c.resume_apply(f)
    c.unblock(l, f)
    c.commit(servers = 3)

def late_success(c):
    """A follower confirms an entry after the leader has replaced it with a snapshot."""
    l = c.wait_leader()
    f = (l + 1) % 3
    c.commit(servers = 3)
    c.block(f, l, "reply")
    for _ in range(2):
        c.commit(servers = 2)
    c.snapshot(l)
    c.sleep(1 * ms)
    c.deliver(f, l, "reply")
    c.unblock(f, l)
    c.commit(servers = 3)

def late_request(c):
    """A follower gets a request whose entries it has replaced with a snapshot."""
    l = c.wait_leader()
    f = (l + 1) % 3
    for _ in range(3):
        c.commit(servers = 3)
    c.snapshot(f)
    for back in range(8):
        c.repeat(l, f, back)
        c.sleep(6 * ms)
    c.commit(servers = 3)

test(late_success, title = "a confirmation arrives after the snapshot", seeds = 1)
test(late_request, title = "a request arrives after the snapshot", seeds = 1)
test(late_refusal, title = "a refusal arrives after the repair", seeds = 3)
test(late_refusal_below_match, title = "the same, with an older snapshot", seeds = 3)
test(two_snapshots, title = "two snapshots wait for the service", seeds = 3)
