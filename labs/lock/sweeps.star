# The lock's sweep. Each round uses a new lock, and stalls one request of the victim's Acquire or Release while the lock
# changes hands. The grader checks mutual exclusion and the tokens.
#
# The grader must assume that a lease began as soon as Acquire was called. So a holder whose lease is under test calls
# Acquire just before the fault ends.

load("kv/losses.star", "LOSS_LIMIT", "lose_requests")
load("kv/sweep.star", "HOLD", "HOLD_REPLY", "LOSE_AND_HOLD", "LOSE_REPLY_AND_HOLD", "deliver_copies", "disturb", "event",
    "hold", "operation", "start_task", "sweep")

VICTIM, RIVAL, THIRD = 0, 1, 2

PAST_LEASE = 2300 * ms # The lease is 2 s, and many locks add a margin.
LIMIT = 40 * s # An Acquire may have to wait for the fault, and for the leases of both other clients.

def acquire(c, client, lock):
    c.acquire(client, lock, within = LIMIT)

def turn(c, client, lock):
    acquire(c, client, lock)
    c.release(client, lock)

def new_lock(locks):
    locks.append("l%d" % len(locks))
    return locks[-1]

def of_victim(c, name, run):
    return operation(name, VICTIM, run, range(c.servers), group_size = c.servers)

def start_waiting(c, client, lock, duration):
    """Starts an Acquire, lets it see the lock, and stalls it for a duration. Returns a function that finishes it.

    Unlike a client that polls for a whole lease, this costs only a few requests.
    """
    task = start_task(c, acquire, c, client, lock)
    c.wait_until(task.done, within = 100 * ms)
    resume = hold(c, operation("Acquire", client, None, range(c.servers)), None)
    c.wait_until(task.done, within = duration, every = 100 * ms)

    def finish():
        resume()
        task.join()

    return finish

def defend(c, lock):
    """Lets the rival keep the lock for a while, during which the victim and a third client must not get it."""
    c.sleep(100 * ms) # The stalled operation continues first.
    third = c.spawn(turn, c, THIRD, lock)
    c.sleep(200 * ms)
    c.release(RIVAL, lock)
    third.join()

def keeps(c, locks, description, take, within = 6 * s):
    """Describes an event in which take(lock) gives the rival the lock. The rival still holds it when the fault ends."""
    def run():
        take(locks[-1])
        return c.spawn(defend, c, locks[-1]).join

    return event(description, run, within)

def sweep_turn(c, locks):
    """Sweeps the Acquire of a free lock, and the Release that follows."""
    def setup(used):
        lock = new_lock(locks)
        if used:
            turn(c, RIVAL, lock)
        return of_victim(c, text("Acquire and Release", "Acquire 和 Release"), lambda: turn_of_victim(lock))

    def turn_of_victim(lock):
        acquire(c, VICTIM, lock)
        c.release(VICTIM, lock, within = LIMIT)

    def take_late(lock):
        end = c.now + PAST_LEASE
        start_waiting(c, RIVAL, lock, PAST_LEASE)()
        c.release(RIVAL, lock)
        c.sleep(max(0, end - c.now))
        acquire(c, RIVAL, lock)

    def check():
        turn(c, THIRD, locks[-1])

    passes = event(text("another client tries to take the lock and release it", "另一个客户端试图获取并释放这把锁"),
        lambda: turn(c, RIVAL, locks[-1]), within = 200 * ms)
    takes = keeps(c, locks, text("another client tries to take the lock", "另一个客户端试图获取这把锁"),
        lambda lock: acquire(c, RIVAL, lock), within = 200 * ms)
    takes_late = keeps(c, locks,
        text("more than 2 s pass, and another client tries to take the lock", "过了 2 秒多，另一个客户端试图获取这把锁"),
        take_late)
    sweep(c, [lambda: setup(False)], [LOSE_AND_HOLD], [takes], lambda: None, within = 20 * s)
    sweep(c, [lambda: setup(True)], [HOLD, LOSE_REPLY_AND_HOLD], [passes], check, within = 20 * s)
    sweep(c, [lambda: setup(True)], [HOLD, HOLD_REPLY], [takes_late], lambda: None, within = 60 * s)

def sweep_waiter(c, locks):
    """Sweeps an Acquire that has seen a holder. The holder's lease ends, but a new one begins before the takeover."""
    def setup(name, holder, waited):
        lock = new_lock(locks)
        acquire(c, holder, lock)
        finish = start_waiting(c, VICTIM, lock, waited)

        def run():
            finish()
            c.release(VICTIM, lock, within = LIMIT)

        return of_victim(c, name, run)

    def new_lease(holder, description, after = 0):
        def take(lock):
            c.sleep(after)
            c.release(holder, lock)
            acquire(c, RIVAL, lock)

        return keeps(c, locks, description, take, within = after + 1 * s)

    waiting = text("a waiting Acquire", "等待中的 Acquire")
    takeover = text("the takeover of an expired lock", "接管过期锁的过程")
    again = text("the holder releases the lock, and tries to take it again", "持有者释放这把锁，并试图再次获取它")
    next = text("the holder releases the lock, and another client tries to take it", "持有者释放这把锁，另一个客户端试图获取它")

    c.round(lambda: disturb(c, setup(waiting, THIRD, 0), 1, HOLD, new_lease(THIRD, next, after = PAST_LEASE)))
    c.round(lambda: disturb(c, setup(waiting, RIVAL, 0), 1, HOLD, new_lease(RIVAL, again, after = PAST_LEASE)))
    sweep(c, [lambda: setup(takeover, RIVAL, PAST_LEASE)], [HOLD], [new_lease(RIVAL, again)], lambda: None,
        within = 60 * s)

    # An Acquire must not give up or take the lock by force, however long it has waited in total.
    c.round(lambda: disturb(c, setup(waiting, THIRD, 0), 1, HOLD, new_lease(THIRD, next, after = 10 * s)))

def late_copies(c, lock):
    c.describe_round(text(
        "While another client holds the lock, copies of the previous holder's requests arrive, and it calls Release again.",
        "另一个客户端持有锁时，上一个持有者的请求的副本到达了，它还再次调用了 Release。"))
    turn(c, VICTIM, lock)
    acquire(c, RIVAL, lock)
    deliver_copies(c, VICTIM, 8)
    c.release(VICTIM, lock)
    defend(c, lock)

def late_release(c, lock):
    c.describe_round(text(
        "A client calls Release after its lease has ended, and after another client has taken and released the lock. Then it acquires again.",
        "一个客户端的租约到期，另一个客户端获取并释放了这把锁，之后前者才调用 Release，然后再次获取锁。"))
    acquire(c, RIVAL, lock)
    start_waiting(c, THIRD, lock, PAST_LEASE)()
    c.release(THIRD, lock)
    c.release(RIVAL, lock)

    # The third client sees the same holder again, and must not continue the timer of its previous Acquire.
    acquire(c, RIVAL, lock)
    defend(c, lock)

def own_lease(c, lock):
    c.describe_round(text("A client sleeps past the end of its lease, and then calls Acquire again.",
        "一个客户端睡过了自己的租约，然后再次调用 Acquire。"))
    acquire(c, VICTIM, lock)
    c.sleep(PAST_LEASE)
    start_waiting(c, VICTIM, lock, PAST_LEASE)()
    c.release(VICTIM, lock)

def lossy_acquire(c, lock):
    # The losses can outlast a holder's lease, so an Acquire that gives up need not violate mutual exclusion.
    acquire = lose_requests(c, "Acquire", VICTIM, lambda: c.acquire(VICTIM, lock, within = LOSS_LIMIT), range(c.servers))
    c.expect(not acquire.gave_up, "Client Progress",
        text("Acquire returns after attempt %d, although no server has answered",
            "还没有任何服务器回复，Acquire 就在第 %d 次尝试之后返回了", acquire.lost),
        expected = text("an Acquire that keeps trying until it has the lock", "Acquire 不断重试，直到拿到锁"),
        found = text("Acquire returned", "Acquire 返回了"))

def sweep_leases(c):
    """Each request of Acquire and Release is lost, delayed and duplicated in turn, also past the end of a lease."""
    c.wait_leader()
    for client in range(c.clients): # Each clerk finds the leader.
        turn(c, client, "l")

    locks = [] # The last one is the lock of the current round.
    for play in [late_release, late_copies, own_lease]:
        c.round(play, c, new_lock(locks))
    sweep_turn(c, locks)
    sweep_waiter(c, locks)
    c.round(lossy_acquire, c, new_lock(locks))
