# A sweep tries a fault at every request of one short operation. The labs kv, lock, kvlock and shardkv use it.
#
# It runs the operation once and counts its requests, so it needs no RPC names. Each round then runs the operation
# again, injects a fault at one request, lets an event happen meanwhile, and ends the fault. A sweep demands no progress
# while a fault lasts, because the stalled operation may block the other clients.
#
# The rounds have a fixed order, so that the grader can repeat one of them alone by its number.

TICK = 20 * ms # A held message is delayed by this much, again and again.
STALL = 3 * s # By default, a fault ends after this time, even if its event has not finished.
WATCH = 20 * s # Requests that an operation sends later than this are not counted.
MAX_RETRIES = 30 # While a client's messages are queued, it loses its requests beyond this number.

# Tasks are threads that a test can wait for without failing.

def start_task(c, f, *args):
    """Runs f in the background. The result has the thread's `join`, and a function `done`."""
    returned = []

    def run():
        returned.append(f(*args))
        return returned[0]

    return struct(join = c.spawn(run).join, done = lambda: len(returned) > 0)

def wait_for(c, task, within):
    return c.wait_until(task.done, within = within, every = max(4 * ms, within // 1000))

# Operations and their requests.

def operation(name, client, run, servers, group_size = 1, verify = lambda: None):
    """Describes an operation, which the function `run` performs. Its requests are those from `client` to `servers`.

    `verify` checks the effect of the operation after it has run without a fault, or in a round without an event.
    """
    return struct(name = name, client = client, run = run, servers = servers, group_size = group_size, verify = verify)

def next_requests(c, op):
    """Waits briefly for the operation's next requests, and returns them while they are in flight."""
    return [m for m in c.wait_messages(c.client(op.client), op.servers, TICK) if not m.reply and m.target in op.servers]

def remaining_requests(c, op, task):
    """Waits until the operation's task has returned. Returns all requests that it has sent meanwhile."""
    requests = []
    while not task.done():
        requests += next_requests(c, op)
    return requests

def is_for_follower(c, op, request):
    first = request.target - request.target % op.group_size
    return c.leader(among = range(first, first + op.group_size)) not in [None, request.target]

def watch(c, op, task, count = None):
    """Returns the operation's requests, until it has returned or has sent `count` of them.

    Requests to followers are left out, so that a request has the same number whichever server leads.
    """
    seen, end = [], c.now + WATCH
    while not task.done() and c.now < end:
        for request in next_requests(c, op):
            if not is_for_follower(c, op, request):
                seen.append(request)
            if len(seen) == count:
                return seen
    return seen

# Faults. Each function gets a request in flight, and returns a function that ends the fault, or None if it never ends.

def keep_in_flight(c, message, ended):
    while not ended and c.intercept(message.source, message.target, "delay", by = TICK):
        c.sleep(TICK)

def until_ended(c, f):
    """Runs f(ended) in the background. Returns a function that makes the list `ended` non-empty, and waits for f."""
    ended = []
    thread = c.spawn(f, ended)

    def end():
        ended.append(True)
        thread.join()
        c.sleep(TICK) # Let a held message arrive.

    return end

def delay(c, op, request):
    return until_ended(c, lambda ended: keep_in_flight(c, request, ended))

def delay_and_lose(c, op, request):
    """Holds the request, and then drops it. Unlike `delay`, this never lets a retry overtake the request."""
    def run(ended):
        keep_in_flight(c, request, ended)
        if ended:
            c.intercept(request.source, request.target, "drop")

    return until_ended(c, run)

def drop(c, op, message):
    if message:
        c.intercept(message.source, message.target, "drop")
    return lambda: None

def lose(c, op, message):
    """Drops a message, and holds the next request. So the client tries again without having given up on a server."""
    def hold_next(ended):
        while not ended:
            requests = next_requests(c, op)
            if requests:
                return keep_in_flight(c, requests[0], ended)

    drop(c, op, message)
    return until_ended(c, hold_next)

def block(c, op, source, target):
    """Queues the messages from `source` to `target`. Meanwhile, the client's requests beyond MAX_RETRIES are lost.

    A clerk with a short timeout sends hundreds of retries. If they all arrived, especially at once, a correct leader
    that saves and sends its log at each Start would exceed the limits of a run.
    """
    ended, limit = [], c.client_rpcs(op.client) + MAX_RETRIES

    def drop_excess():
        while not ended:
            for request in next_requests(c, op):
                if not ended and c.client_rpcs(op.client) > limit:
                    c.intercept(request.source, request.target, "drop")

    def end():
        ended.append(True)
        c.unblock(source, target)

    c.block(source, target)
    c.spawn(drop_excess)
    return end

def hold(c, op, message):
    """Holds the requests of the client. Unlike `delay`, this also stalls a clerk that retries after a timeout."""
    return block(c, op, c.client(op.client), op.servers)

def hold_replies(c, op, message):
    return block(c, op, op.servers, c.client(op.client))

def lose_and_hold(c, op, message):
    drop(c, op, message)
    return hold(c, op, message)

def cut_off(c, op, message):
    c.reach(op.client, [])
    return lambda: c.reach(op.client, range(c.servers))

def cut_off_for_good(c, op, message):
    c.reach(op.client, [])
    return None

def reply_to(c, request):
    """Waits until the reply to a request is in flight, and returns it. Returns None on timeout."""
    end = c.now + STALL
    while c.now < end:
        for message in c.wait_messages(request.source, request.target, end - c.now):
            if message.reply:
                return message
    return None

def at_reply(inject):
    return lambda c, op, request: inject(c, op, reply_to(c, request))

def fault(description, inject, applies = lambda requests: True):
    """Describes a fault. `description` continues "Request 3 of Put ...".

    `applies` gets the undisturbed operation's requests up to some point, and says whether to try the fault at the last.
    """
    return struct(description = description, inject = inject, applies = applies)

def only_if(applies, unlimited):
    return fault(unlimited.description, unlimited.inject, applies)

DELAY = fault(text("is delayed", "被延迟"), delay)
DELAY_AND_LOSE = fault(text("is delayed, and then lost", "先被延迟，然后丢失"), delay_and_lose)
DROP = fault(text("is lost", "丢失"), drop)
DROP_REPLY = fault(text("loses its reply", "的回复丢失"), at_reply(drop))
LOSE = fault(text("is lost, and the next request is delayed", "丢失，下一个请求被延迟"), lose)
LOSE_REPLY = fault(text("loses its reply, and the next request is delayed", "的回复丢失，下一个请求被延迟"), at_reply(lose))
CUT = fault(text("is lost, and its sender is cut off for a while", "丢失，发送方暂时断开"), cut_off)
CUT_REPLY = fault(text("loses its reply, and its sender is cut off for a while", "的回复丢失，发送方暂时断开"), at_reply(cut_off))
ABANDON = fault(text("is lost, and its sender never comes back", "丢失，发送方再也没有回来"), cut_off_for_good)
HOLD = fault(text("is delayed, and so are its retries", "被延迟，它的重试也被延迟"), hold)
HOLD_REPLY = fault(text("gets its reply late", "的回复被延迟"), at_reply(hold_replies))
LOSE_AND_HOLD = fault(text("is lost, and its retries are delayed", "丢失，它的重试被延迟"), lose_and_hold)
LOSE_REPLY_AND_HOLD = fault(text("loses its reply, and its retries are delayed", "的回复丢失，它的重试被延迟"), at_reply(lose_and_hold))

# The faults that a clerk must survive.
CLERK_FAULTS = [DELAY, LOSE, LOSE_REPLY, CUT, CUT_REPLY]

def deliver_copies(c, client, count):
    """Delivers to each server a copy of the last `count` requests that the client has sent to it, oldest first."""
    for back in reversed(range(count)):
        c.repeat(c.client(client), range(c.servers), back = back)

def event(description, run, within = STALL):
    """Describes what happens during a fault. The fault ends when `run` returns, or after the time `within`.

    `description` continues "Meanwhile, ...". The stalled operation may block the event, so describe an attempt, such
    as "another client tries to take the lock". If `run` returns a function, that is called after the stalled operation
    has had time to continue.
    """
    return struct(description = description, run = run, within = within)

# Rounds.

def run_until(c, op, number):
    """Starts the operation. Returns its task, and its request with this number in flight, or None if it sends fewer."""
    task = start_task(c, op.run)
    seen = watch(c, op, task, number)
    return task, seen[-1] if len(seen) == number else None

def name_request(c, op, request):
    """Returns the request's method. In a sharded service, whose first servers are the store, it adds the receiver."""
    if op.group_size in [1, c.servers]:
        return request.method
    if request.target < op.group_size:
        return text("%s to the store", "发给配置存储的 %s", request.method)
    return text("%s to group %d", "发给组 %[2]d 的 %[1]s", request.method, request.target // op.group_size)

def join_task(task):
    task.join()

def disturb(c, op, number, fault, event, wait = join_task):
    """Runs the operation with a fault at the request with this number, counted from 1.

    If `event` is None, the fault ends at once, and the operation must have its usual effect. Once the fault has
    ended, wait(task) waits for the operation, and for the event.
    """
    task, request = run_until(c, op, number)
    if not request:
        task.join()
        return

    description = text("Request %d of %s (%s) %s.", "%[2]s 的第 %[1]d 个请求（%[3]s）%[4]s。", number, op.name, name_request(c, op, request), fault.description)
    if not event:
        c.describe_round(description)
        fault.inject(c, op, request)()
        wait(task)
        op.verify()
        return

    c.describe_round(text("%s Meanwhile, %s.", "%s与此同时，%s。", description, event.description))
    end_fault = fault.inject(c, op, request)
    other = start_task(c, event.run)
    if not end_fault:
        other.join()
        return

    wait_for(c, other, event.within)
    end_fault()
    wait_for(c, task, STALL)
    wait(other)
    finish_event = other.join()
    if finish_event:
        finish_event()
    wait(task)

def observe(c, op):
    """Runs the operation without a fault, and returns its requests."""
    task = start_task(c, op.run)
    requests = watch(c, op, task)
    task.join()
    op.verify()
    return requests

def sample(requests, fault, most):
    """Returns the numbers of the requests to which the fault applies, or `most` evenly spaced ones, with the last."""
    numbers = [number for number in range(len(requests), 0, -1) if fault.applies(requests[:number])]
    n = min(len(numbers), most)
    return [numbers[i * len(numbers) // n] for i in range(n)]

def sweep(c, setups, faults, events, check, most = 16, within = 100 * s, wait = join_task):
    """Tries each request of some operations with each fault and each event. The operations take turns.

    Each function in `setups` prepares a round and returns its operation, and `check` ends each round. A fault that applies
    to more than `most` requests of an operation is tried at a sample of them. No round starts after the time `within`,
    so that a slow service doesn't exceed the limits of a run. The last requests come first, because they usually do
    the work. `wait` is as in `disturb`.
    """
    observed = []
    for setup in setups:
        observed.append(observe(c, setup()))
        check()
    end = c.now + within

    def play(setup, number, fault, event):
        if c.now < end:
            disturb(c, setup(), number, fault, event, wait)
            check()

    samples = [[sample(requests, fault, most) for requests in observed] for fault in faults]
    for number in range(max([len(requests) for requests in observed]), 0, -1):
        for fault, sample_by_setup in zip(faults, samples):
            for event in events:
                for setup, numbers in zip(setups, sample_by_setup):
                    if number in numbers:
                        c.round(play, setup, number, fault, event)
