# The sweeps of the sharded service since 2025, which try a fault at every request of a change or of a clerk's
# operation. kv/sweep.star explains the method. shards.star, recovery.star and fencing.star declare the tests.
#
# A sweep may demand only what its part of the handout demands:
#
#   - In "shards", there is one controller. It may lose a request, or a reply from the store, and a group's leader may
#     crash. No request arrives late.
#   - In "recovery", a controller may stop for good, or give up without publishing its change. It never comes back.
#   - In "fencing", requests arrive late, and controllers compete. A controller may lose, or retire, so each round has
#     new ones. While one is stalled but connected, the others and the clerks may wait for it.

load("kv/answers.star", "let_first_server_lead")
load("kv/ending.star", "end_round")
load("kv/sweep.star", "ABANDON", "CLERK_FAULTS", "CUT", "DELAY", "DELAY_AND_LOSE", "DROP", "DROP_REPLY", "LOSE", "LOSE_REPLY", "STALL", "event", "fault", "only_if", "operation", "run_until", "start_task", "sweep", "wait_for")
load("sweep_state.star", "ADMIN", "CLERK", "attempt", "begin", "change_by", "check_keys", "ending_of", "expect_done", "fill_log", "move_key", "next_op", "observe_config", "opposite", "plan", "prepare", "probe", "read", "recover", "recover_and_check", "take_over", "update", "wait_for_leaders", "wait_for_task", "write")
load("work.star", "GROUP", "PATIENCE", "SETTLE", "gid", "group", "replace_controller", "start", "steady", "stop")

OUTAGE = 40 * s
AFTER_OUTAGE = 2 * OUTAGE + PATIENCE # A client that doubles its pauses can sleep through a second such period.
SILENT = 5 * s # Longer than in MIT's tests, so that a clerk that gives up later gets advice.
FOREVER = 3600 * s # the time limit for a controller that never comes back

def settings(clients, groups = 2, max_state = 1000):
    """Returns the arguments of test() that all sweeps share."""
    return dict(since = 2025, servers = GROUP * (1 + groups), group_size = GROUP, clients = clients, seeds = 1, net = steady,
        max_state = max_state, within = 1200 * s)

def sweep_with(c, w, *args, **kw):
    sweep(c, wait = lambda task: wait_for_task(c, w, task), *args, **kw)

def abandon(w):
    """Returns the fault ABANDON, and makes it outlast the end of the round."""
    def inject(c, op, request):
        w.abandoned.append(op.client)
        return ABANDON.inject(c, op, request)

    return fault(ABANDON.description, inject)

def new_change(c, w, client, op, **kw):
    """Prepares a round in which a new controller on this client lets group 2 join or leave. Returns the operation."""
    prepare(c, w, op)
    replace_controller(c, client)
    return change_by(c, w, client, op, **kw)

def for_each_op(setup): # Joins and Leaves take turns, so each round prepares the next one.
    return [lambda: setup("Join"), lambda: setup("Leave")]

def is_for_group(request): # The first GROUP servers store the configurations.
    return request.target >= GROUP

def at_store(unlimited):
    return only_if(lambda requests: not is_for_group(requests[-1]), unlimited)

def to_group(unlimited):
    return only_if(lambda requests: is_for_group(requests[-1]), unlimited)

def leave_only_store(c, op, request):
    c.reach(op.client, group(0))
    return lambda: c.reach(op.client, range(c.servers))

def crash_receiver(c, op, request):
    if is_for_group(request): # The requests may differ from those that the sweep has counted.
        c.crash(request.target)
    return lambda: None

LOSE_ALL = to_group(fault(text("is lost, and so are its retries", "丢失，它的重试也丢失"), leave_only_store))
CRASH = to_group(fault(text("is lost, because its receiver crashes and stays down", "丢失，因为接收方崩溃，并且一直没有重启"), crash_receiver))

def interrupt(c, w, client, fault, within):
    """Lets a new controller begin a Join, and injects a fault when it first asks the new group.

    Returns a function that ends the fault, and waits for the controller.
    """
    join = new_change(c, w, client, "Join", servers = group(2), within = within)
    return stall(c, join, fault)

def stall(c, op, fault):
    """Injects a fault at an operation's first request. Returns a function that ends it, and waits for the operation."""
    task, request = run_until(c, op, 1)
    end_fault = fault.inject(c, op, request) if request else None

    def finish():
        if end_fault:
            end_fault()
        task.join()

    return finish

def recovery_by(c, w, client, within):
    """Returns the operation in which a new controller on this client finishes an interrupted Join."""
    c.ask(client, "MakeShardCtrler")
    return operation("InitController", client, lambda: c.ask(client, "InitController", within = within), range(c.servers), GROUP,
        verify = lambda: expect_done(c, w, "Join"))

# Part "shards".

def sweep_move(c): # Catches a shard that both groups serve at some point of its move.
    """A move pauses at each of its requests in turn, while clerks with different configurations use the moving key.
    Then each request to the store, and each reply, is lost in turn. Then each leader that gets a request crashes."""
    w = begin(c, outdated = 4) # A round uses two clerks of the old group, and must leave two for the shard's return.

    def setup(op):
        prepare(c, w, op)
        return change_by(c, w, ADMIN, op)

    # The pause is short, because only the next part requires a controller to wait for longer than an election.
    clerks = event(text("clerks try to write and read the moving key at both groups", "多个 clerk 试图在两个组读写正在移动的键"), lambda: probe(c, w), within = 600 * ms)

    # No shard moves before the first request to a group.
    has_begun = lambda requests: any([is_for_group(request) for request in requests])
    sweep_with(c, w, for_each_op(setup), [only_if(has_begun, DELAY_AND_LOSE)], [clerks], lambda: check_keys(c, w))

    # Catch a controller that gives up, or never stops trying, when a Put returns ErrMaybe.
    sweep_with(c, w, [lambda: setup(next_op(w))], [at_store(DROP), at_store(DROP_REPLY)], [None],
        lambda: check_keys(c, w), within = 30 * s)

    # Catch a controller that keeps asking a dead leader.
    sweep_with(c, w, [lambda: setup("Join")], [CRASH], [None], lambda: check_keys(c, w), most = 3, within = 30 * s)

def sweep_clerk(c): # Catches a clerk that forgets an earlier attempt of its Put when the shard moves.
    """A Put or Get is disturbed at each of its requests in turn, while another clerk writes or the shard moves."""
    for thread in [c.spawn(let_first_server_lead, c, group(number)) for number in [1, 2]]:
        thread.join()
    w = begin(c)
    victim = w.spare.pop()

    def move_and_write(moves):
        for _ in range(moves):
            move_key(c, w)
        update(c, w, CLERK)

    writes = event(text("another clerk tries to write the key", "另一个 clerk 试图写入这个键"), lambda: move_and_write(0))
    moves = event(text("a controller tries to move the shard, so that another clerk can write the key at the new group", "控制器试图移走分片，好让另一个 clerk 在新的组写入这个键"), lambda: move_and_write(1))
    returns = event(text("a controller tries to move the shard away and back, before another clerk tries to write the key", "控制器试图把分片移走再移回，之后另一个 clerk 试图写入这个键"), lambda: move_and_write(2))

    def sweep_call(name, run, faults, events, outdated = False, before = None, most = 4):
        def setup():
            if before:
                prepare(c, w, before)
            read(c, w, victim)
            if outdated:
                move_key(c, w)
            return operation(name, victim, run, range(c.servers), GROUP)

        sweep_with(c, w, [setup], faults, events, lambda: check_keys(c, w), most = most, within = 40 * s)

    put = lambda: write(c, w, victim, within = PATIENCE)
    get = lambda: read(c, w, victim, within = PATIENCE)
    sweep_call("Put", put, CLERK_FAULTS, [writes, moves, returns])
    sweep_call(text("a Put with an outdated configuration", "使用过时配置的 Put"), put, [LOSE_REPLY], [moves], outdated = True)
    sweep_call(text("a Put with an old version", "版本过旧的 Put"), lambda: c.put(victim, w.key, "<old>", 0, within = PATIENCE), [LOSE, LOSE_REPLY], [writes])
    sweep_call("Get", get, [DELAY, LOSE_REPLY, CUT], [moves])

    def leave_and_stop():
        move_key(c, w)
        stop(c, 2)

    # In these rounds, no other write hides a Put that was given up.
    leaves = event(text("the key's group tries to leave", "键所在的组试图离开"), lambda: move_key(c, w))
    passes = event(text("%d s pass", "%d 秒过去了", SILENT // s), lambda: c.sleep(SILENT), within = SILENT)
    stops = event(text("the key's group tries to leave, and is then shut down", "键所在的组试图离开，随后被关闭"), leave_and_stop)
    sweep_call("Put", put, [to_group(LOSE)], [leaves], before = "Leave", most = 1)
    sweep_call("Put", put, [LOSE_ALL], [passes], most = 1)
    for name, run in [("Put", put), ("Get", get)]:
        sweep_call(name, run, [to_group(CUT)], [stops], before = "Leave", most = 1)

# Part "recovery". A client can't restart, so each controller that stops for good uses up one of them.

def sweep_crash(op, moving, ballast = False):
    """Returns a test function. op is "Join" or "Leave", and `moving` is the number of shards that it moves."""
    def scenario(c):
        """A controller stops for good at each request of a change in turn. The next one must make the keys available."""
        w = begin(c, moving, outdated = 2, ballast = ballast)
        events = [event(text("clerks try to use the moving key, before a new controller tries to finish the change in InitController", "多个 clerk 试图使用正在移动的键，之后新的控制器试图在 InitController 中完成变更"), lambda: probe(c, w))]
        setup = lambda: new_change(c, w, w.spare.pop(), op, within = FOREVER)
        sweep_with(c, w, [setup], [abandon(w)], events, lambda: recover_and_check(c, w), most = len(w.spare) - 1)

    return scenario

def sweep_second_crash(c):
    """A controller stops during a change, and its successor stops at each request in turn. A third one must finish."""
    w = begin(c)

    def setup():
        interrupt(c, w, w.spare.pop(), abandon(w), FOREVER)
        return recovery_by(c, w, w.spare.pop(), FOREVER)

    third = event(text("a third controller tries to finish the change that the first one began", "第三个控制器试图完成第一个控制器开始的变更"), lambda: None)
    sweep_with(c, w, [setup], [abandon(w)], [third], lambda: recover_and_check(c, w), most = len(w.spare) // 2 - 1)

def restart_and_probe(c, w, downtime):
    """Restarts both groups from their snapshots, and lets clerks use the key. The test needs a tiny max_state."""
    c.sleep(SETTLE)

    # Both groups stop, because a cluster without heartbeats is cheap to simulate. The store has no disk, so it stays up.
    stop(c, 1, 2)
    c.sleep(downtime)
    start(c, 1, 2)
    wait_for_leaders(c)
    probe(c, w, search = 100 * ms, within = AFTER_OUTAGE)

def sweep_outage(c): # Catches a controller that skips a silent group, and a snapshot that omits a step of a move.
    """At each request of a change to a group in turn, the groups go down for 40 s. They restart from snapshots, and
    clerks use the moving key before the change continues. No data may get lost."""
    w = begin(c, outdated = 4)

    def setup(op):
        change = new_change(c, w, w.spare.pop(), op, within = AFTER_OUTAGE)

        # A controller that gives up may leave goroutines behind. Their late requests belong to the part "fencing".
        def run_and_cut_off():
            change.run()
            c.reach(change.client, [])
            w.abandoned.append(change.client)

        return operation(change.name, change.client, run_and_cut_off, change.servers, GROUP, change.verify)

    def hide_groups(c, op, request):
        def end():
            # The controller may sleep for long. If refused clerks kept asking, they could exceed the Work limit.
            for client in w.busy:
                c.reach(client, group(0))
            if op.client not in w.abandoned:
                c.reach(op.client, range(c.servers))

        c.reach(op.client, group(0))
        return end

    def check():
        recover(c, w)
        read(c, w, CLERK) # If the shard is lost, this fails much sooner than the waiting clerks would.
        check_keys(c, w, ask_other_group = True)

    def after_change():
        c.describe_round(text("After a change, the groups restart, and clerks use the key that has moved.", "变更之后各组重启，多个 clerk 使用已经移动的键。"))
        prepare(c, w, "Join")
        move_key(c, w)
        restart_and_probe(c, w, 0)
        check_keys(c, w)

    lost = fault(LOSE_ALL.description, hide_groups, LOSE_ALL.applies)
    outage = event(text("the groups go down for %d s and restart, and clerks try to use the moving key", "各组宕机 %d 秒后重启，多个 clerk 试图使用正在移动的键", OUTAGE // s),
        lambda: restart_and_probe(c, w, OUTAGE), within = 2 * OUTAGE)
    sweep_with(c, w, for_each_op(setup), [lost], [outage], check, most = len(w.spare) // 2 - 1, within = 8 * OUTAGE)
    c.round(after_change)

# Part "fencing".

MOVES_BACK = text("another controller tries to finish the change, and to move the shard back", "另一个控制器试图完成这次变更，再把分片移回去")

def sweep_late(c): # Catches a group that obeys a late request of the current configuration.
    """Each request of a change in turn is delayed until another controller has finished that change."""
    w = begin(c, outdated = 1)
    victim = w.spare.pop()
    finish = lambda: take_over(c, w, [next_op(w)])
    finishes = event(text("another controller tries to finish the change", "另一个控制器试图完成这次变更"), finish)
    sweep_with(c, w, for_each_op(lambda op: new_change(c, w, victim, op)), [DELAY], [finishes],
        lambda: recover_and_check(c, w))
    c.round(lambda: return_after_shutdown(c, w, victim))

def return_after_shutdown(c, w, victim):
    """Gives advice if a replaced controller keeps asking a group that has left. MIT's tests rarely notice that."""
    c.describe_round(text(
        "A controller is cut off during a Leave. It comes back after another one has finished the change.",
        "控制器在 Leave 途中断开。另一个控制器完成这次变更之后，它才回来。",
    ))
    come_back = stall(c, new_change(c, w, victim, "Leave", servers = group(2), within = FOREVER), CUT)

    # The successor may wait for the first controller, or leave the change to it. Then the group is still needed.
    successor = start_task(c, lambda: take_over(c, w, ["Leave"]))
    if wait_for(c, successor, 10 * s) and gid(2) not in observe_config(c, w).groups:
        stop(c, 2)
        c.expect(
            wait_for(c, start_task(c, come_back), 20 * s),
            "Client Progress",
            text(
                "ChangeConfigTo has not returned 20 s after another controller finished its Leave, and the group was shut down. If a group doesn't answer, call Query, and give up if the change is over",
                "另一个控制器完成了这次 Leave，该组也已关闭，20 秒后 ChangeConfigTo 仍未返回。如果某个组没有回复，请调用 Query；变更已经结束就放弃",
            ),
            harm = False,
        )
    end_round(c, ending_of(c, w)) # No operation has to finish, because each may wait for the first controller.

def sweep_moved_back(c, w, victim, op, fault, late_reader = None):
    moves_back = event(MOVES_BACK, lambda: take_over(c, w, [op, opposite(op)], late_reader))
    sweep_with(c, w, [lambda: new_change(c, w, victim, op)], [fault], [moves_back],
        lambda: recover_and_check(c, w), within = 60 * s)

def sweep_overtaken(c): # Catches a group or a store that obeys a request of an old configuration.
    """Each request of a change in turn is delayed until another controller has finished and undone that change.
    A clerk's Get from between the two changes arrives even later."""
    w = begin(c, outdated = 1)
    victim = w.spare.pop()
    late_reader = w.spare.pop()
    for op in ["Join", "Leave"]:
        sweep_moved_back(c, w, victim, op, DELAY, late_reader)

# This is a separate test, because a longer run could exceed the Work limit if the store is built on Raft.
def sweep_retry(c):
    """A controller repeats each request of a change in turn after another one has finished and undone that change."""
    w = begin(c, outdated = 1)
    victim = w.spare.pop()
    sweep_moved_back(c, w, victim, "Join", LOSE_REPLY)

    # Catch a snapshot that lacks the numbers of the configurations. A delayed request would reach a server that no
    # longer leads, so the controller is cut off instead, and then looks for the new leader.
    def move_back_and_restart():
        take_over(c, w, ["Join", "Leave"])
        attempt(c, w, fill_log, CLERK, STALL)
        stop(c, 1)
        start(c, 1)

    restarts = text("%s. After that attempt, the test restarts the shard's first group", "%s。这次尝试之后，测试会重启分片原来所在的组", MOVES_BACK)
    sweep_with(c, w, [lambda: new_change(c, w, victim, "Join")],
        [only_if(lambda requests: requests[-1].target in group(1), CUT)],
        [event(restarts, move_back_and_restart, within = 3 * STALL)], lambda: recover_and_check(c, w))

def sweep_successor(c):
    """A controller is cut off during a change. Each request of its successor is overtaken in turn. Both come back."""
    w = begin(c, outdated = 1)
    first, second = w.spare.pop(), w.spare.pop()
    interrupted = []

    def setup():
        interrupted.append(interrupt(c, w, first, CUT, 3 * PATIENCE))
        return recovery_by(c, w, second, PATIENCE)

    def check():
        interrupted.pop()()
        recover_and_check(c, w)

    sweep_with(c, w, [setup], [DELAY], [event(MOVES_BACK, lambda: take_over(c, w, ["Join", "Leave"]))], check, most = 8)

    # While the first controller is cut off, a lost reply must not keep its successor from finishing.
    sweep_with(c, w, [setup], [at_store(DROP_REPLY)], [None], check, most = 8, within = 30 * s)

def sweep_rival(c): # Catches a controller that carries out its own change, although another one has won the race.
    """Each request of a change and each reply of the store is lost in turn, while another controller attempts a different change."""
    w = begin(c)
    victim = w.spare.pop()
    rival = {}

    # The rival starts first. Otherwise its InitController would finish the other change, and there would be no race.
    def setup():
        prepare(c, w, "Join")
        rival["change"] = plan(c, w, ADMIN, "Join", [3])
        return new_change(c, w, victim, "Join")

    def compete():
        rival["change"]()
        observe_config(c, w) # The loser must not replace this configuration with its own.

    def start_and_join():
        replace_controller(c, ADMIN)
        plan(c, w, ADMIN, "Join", [3])()

    def begin_only():
        return stall(c, operation("ChangeConfigTo", ADMIN, start_and_join, range(GROUP, c.servers), GROUP), DELAY)

    sweep_with(c, w, [setup], [LOSE, at_store(LOSE_REPLY)], [
        event(text("another controller tries to let group 3 join instead", "另一个控制器试图改让组 3 加入"), compete),
        event(text("a new controller tries to let group 3 join. If it asks a group, that request is delayed too", "一个新的控制器试图让组 3 加入。如果它向某个组发出请求，这个请求也会被延迟"), begin_only),
    ], lambda: recover_and_check(c, w))
