# The scenario behind most tests that mirror MIT's kvraft tests: three rounds with new clerks, faults and checks.
#
# MIT's clerks work nonstop for seconds, which makes thousands of operations. Here they work in short bursts: one at the
# start of a round, and one around each fault, so that the fault still hits requests in flight.

load("kv/mit.star", "CALM_LIMIT", "FAULTY_LIMIT", "check_version", "compete", "new_contest", "new_contestant", "read_written", "wait_for_boot")
load("work.star", "join", "others")

MAX_STATE = 1000 # maxraftstate in the tests with snapshots, in bytes
MAX_LOG = 8 * MAX_STATE # MIT's limit for the saved Raft state, without the snapshot

def rounds(c, burst, lossy = False, partitions = False, crash = False, snapshots = False, random_keys = False):
    """Runs the three rounds. `burst` is the number of a client's operations (or Put/Get pairs) in each burst.

    The last client only checks results. `lossy` and `snapshots` must agree with the test's `net` and `max_state`.
    """
    plan = struct(
        burst = burst,
        partitions = partitions,
        crash = crash,
        snapshots = snapshots,
        random_keys = random_keys,
        faultless = not (lossy or partitions or crash),
        workers = range(c.clients - 1),
        checker = c.clients - 1,
        within = FAULTY_LIMIT if lossy or partitions else CALM_LIMIT,
        lead = 50 * ms if lossy else 4 * ms, # how long before a fault its burst may start: about two operations
    )
    wait_for_boot(c)
    if c.versions: # Keys have versions since the course year 2025.
        rounds_since_2025(c, plan)
    else:
        rounds_until_2024(c, plan)

def rounds_since_2025(c, plan):
    """Lets the clerks race with versioned Puts. Partitions begin during the last Puts, and restarts follow."""
    # Use one key per clerk instead of MIT's 100 keys. Otherwise, our few operations would rarely hit the same key.
    keys = ["k%d" % i for i in plan.workers] if plan.random_keys else ["k"]
    contest = new_contest(keys, plan.within)
    first_term = c.spawn(term_of_first_leader, c)

    def work(contestants, attempts):
        join([c.spawn(compete, c, contest, x, attempts) for x in contestants])

    def keep_splitting(finished):
        c.sleep(c.rand(0, plan.lead))
        for _ in range(1000): # The test's time limit ends before this loop does.
            split(c)
            c.sleep(partition_time(c))
            if finished:
                return

    for _ in range(3):
        new_clerks(c, plan)
        contestants = [new_contestant(i) for i in plan.workers]
        work(contestants, plan.burst)

        finished = []
        if plan.partitions:
            splitter = c.spawn(keep_splitting, finished)
            work(contestants, 1) # During partitions, MIT's clerks only finish their current Put.
        if not plan.random_keys:
            version = read_written(c, plan.checker, "k", plan.within).version

            # Even without faults, a second election can make a correct clerk return ErrMaybe.
            check_version(c, contest, version, exact = plan.faultless and first_term.join() == newest_term(c))
        if plan.partitions:
            finished.append(True)
            splitter.join()
            reconnect(c)

        if plan.crash:
            if plan.snapshots: # Wait now, because restarted servers apply nothing until the next round.
                wait_for_snapshots(c, MAX_LOG)
            restart_servers(c)
        check_disks(c, plan)

def rounds_until_2024(c, plan):
    """Lets the clerks append and read, while partitions and restarts interrupt them."""
    for round in range(3):
        new_clerks(c, plan)
        writers = [struct(client = i, round = round, written = []) for i in plan.workers]
        join([c.spawn(first_burst, c, plan, w) for w in writers])

        # The list `times` has the start of each partition, followed by the time at which the clerks stop.
        times = [c.now + plan.lead]
        if plan.partitions:
            for _ in range(2 if plan.crash else 3):
                times.append(times[-1] + partition_time(c))

        threads = [c.spawn(bursts_around, c, plan, w, times) for w in writers]
        for t in times[:-1]:
            c.until(t)
            split(c)
        c.until(times[-1])
        if plan.partitions:
            reconnect(c)
        if plan.crash:
            restart_servers(c)

        for writer, thread in zip(writers, threads):
            thread.join()
            read_appends(c, plan, plan.checker, str(writer.client), writer)
        check_disks(c, plan)

def first_burst(c, plan, writer):
    """Runs a round's first burst. The burst always includes an Append, so that the final check has a text to find."""
    key = str(writer.client)
    if not plan.random_keys:
        c.put(writer.client, key, "", within = plan.within)
    c.append(writer.client, key, next_text(writer), within = plan.within)
    for _ in range(plan.burst - 2):
        random_operation(c, plan, writer)

def bursts_around(c, plan, writer, times):
    """Runs a burst around each of the times, but starts no operation after the last time."""
    for t in times:
        c.until(max(c.now, t - c.rand(0, plan.lead)))
        for _ in range(plan.burst):
            if c.now < times[-1]:
                random_operation(c, plan, writer)

def random_operation(c, plan, writer):
    key = str(c.pick(list(plan.workers)) if plan.random_keys else writer.client)
    if c.chance(0.5):
        c.append(writer.client, key, next_text(writer), within = plan.within)
    elif plan.random_keys and c.chance(0.1):
        c.put(writer.client, key, next_text(writer), within = plan.within)
    else:
        read_appends(c, plan, writer.client, key, writer)

def next_text(writer): # Returns a new unique text, and records it in writer.written.
    writer.written.append("<%d.%d.%d>" % (writer.client, writer.round, len(writer.written)))
    return writer.written[-1]

def read_appends(c, plan, client, key, writer):
    """Reads a key. Unless keys are shared, it must contain exactly what the writer has appended in this round."""
    value = c.get(client, key, within = plan.within).value
    want = "".join(writer.written)
    c.expect(plan.random_keys or value == want, "Linearizability",
        text("only client %d writes the key, but Get did not return what this client has written", "这个键只有客户端 %d 会写，但 Get 返回的不是该客户端写入的内容", writer.client),
        expected = want, found = value)

def new_clerks(c, plan):
    for i in plan.workers:
        c.new_clerk(i)

def newest_term(c):
    return max([c.term(i) for i in range(c.servers)])

def term_of_first_leader(c):
    c.wait_until(lambda: c.leader() != None, every = 1 * ms)
    return newest_term(c)

def split(c):
    """Splits the servers into two random partitions. Clients still reach all servers."""
    side = [i for i in range(c.servers) if c.chance(0.5)]
    c.partition(side, others(c, side))

def partition_time(c):
    return c.rand(1000 * ms, 1200 * ms)

def reconnect(c):
    c.heal()
    c.sleep(1 * s)

def restart_servers(c, down = 1 * s):
    for i in range(c.servers):
        c.crash(i)
    c.sleep(down)
    for i in range(c.servers):
        c.restart(i)

def check_disks(c, plan):
    if plan.snapshots:
        check_logs(c, MAX_LOG)
    else:
        c.short_log(MAX_LOG) # Without a maxraftstate, this checks that no server took a snapshot.

def wait_for_snapshots(c, limit):
    """Waits up to 200 ms for the logs to shrink to limit bytes, because some servers check the size on a timer."""
    c.wait_until(lambda: max([c.state_size(i) for i in range(c.servers)]) <= limit, within = 200 * ms)

def check_logs(c, limit):
    wait_for_snapshots(c, limit)
    for i in range(c.servers):
        name = text("size of server %d's saved state without the snapshot", "服务器 %d 保存的状态（不含快照）的大小", i)
        c.budget("Log Size", name, c.state_size(i), limit, "bytes")
