# Until 2024, the groups move the shards themselves. These rounds let them drift apart: one group runs several
# configurations ahead, a deposed leader leads again with outdated plans, or a group restarts while no client works.
#
# The rounds don't know whether shards are pulled or pushed. They aim at the kinds of messages of an observed move, and
# require only that operations return with linearizable results. Group 2 joins and leaves. Group 1 always keeps some
# shards, so clients can make its log grow. Each round has at least two moves, because a group may be stuck although
# all keys can be read.

load("kv/busy.star", "cut_between", "find_leader", "restart_all")
load("kv/comeback.star", "depose", "elect", "reconnect")
load("kv/ending.star", "end_round", "ending", "finish")
load("kv/sweep.star", "start_task", "wait_for")
load("moves.star", "cut_off", "describe_kind", "kind_of", "wait_for_kind", "watch")
load("work.star", "GROUP", "KEYS", "PATIENCE", "SETTLE", "check", "fill", "gid", "group", "joins", "leaves", "owner_in", "raft_groups", "read_config", "say", "shard_of")

ADMIN, READER, WRITER, RETRIER = range(4) # clients

DELAY = 2 * ms # of each message, because the tests use the network `steady`
DELETION = 100 * ms # After a move, most services delete the old shards in this time.
SILENCE = 5 * s # An operation waits this long before the test tries to wake up the groups.
LIMIT = SILENCE + 20 * s # for an operation
OUTAGE = 500 * ms # enough for a group that polls every 100 ms to advance by several configurations
MOST_ROUNDS = 6 # per run, because each poll makes the controller's log longer, and later rounds more expensive
LAST_START = 15 * s # No round starts later, so that a slow service stays within the CPU budget of a run.
LAST_SILENCE = 12 * s # No silence starts later, because it leads only to advice, and must not exhaust that budget.

# Configurations.

def new_state(c):
    """Returns a round's state: each key's shard, the configurations so far, and the leaders that were deposed."""
    return struct(shards = {key: shard_of(c, key) for key in KEYS}, configs = [read_config(c)], deposed = [])

def giver(state):
    """Returns the number of the group that loses shards in the next move."""
    return 2 if gid(2) in state.configs[-1].groups else 1

def moved_keys(state):
    owners = lambda key: {owner_in(config.shards, state.shards[key]): True for config in state.configs}
    return [key for key in KEYS if len(owners(key)) > 1] or KEYS

def staying_key(state):
    """Returns a key of group 1, if possible one that hasn't moved in this round."""
    keys = [key for key in KEYS if owner_in(state.configs[-1].shards, state.shards[key]) == gid(1)]
    moved = moved_keys(state)
    return ([key for key in keys if key not in moved] + keys + KEYS)[0]

def publish_move(c, state):
    (leaves if giver(state) == 2 else joins)(c, 2)
    state.configs.append(read_config(c))

def publish_without_moves(c, state):
    """Publishes two configurations in which no shard moves, so that a group can advance without the other one."""
    for _ in range(2):
        c.ask(ADMIN, "Move", 0, owner_in(state.configs[-1].shards, 0))

def move_until(c, state, kind, fault):
    """Publishes a move, and calls fault(message) at its first message of this kind. Returns the message, or None."""
    change = c.spawn(publish_move, c, state)
    message = wait_for_kind(c, kind)
    if message:
        fault(message)
    change.join()
    return message

# Clients.

def write(c, client, key, within = PATIENCE):
    c.append(client, key, say(client, c.now // ms), within = within)

def after_silence(c, state, wait, *args):
    """Calls wait(c, ending, *args), which is `finish` or `end_round`. At first, the other clients are silent.

    MIT's tests accept a group that needs a request to commit the entries of earlier terms, and a deposed leader that
    keeps an RPC until it applies that index. So a stall costs points only if it outlasts writes to group 1.
    Group 2 gets no such help, because it gains or loses all of its shards in each move.
    """
    silent = not state.deposed and c.now < LAST_SILENCE # A deposed leader may wait, so it gets no advice.
    was_late = wait(c, ending(
        raft_groups(c),
        lambda: write(c, ADMIN, staying_key(state)),
        silence = SILENCE if silent else 1 * s,
        pause = SETTLE,
        rescue = group(2) if state.deposed else [], # This ends the RPCs between the groups. Group 1 keeps its memory.
    ), *args)
    c.expect(not (silent and was_late), "Client Progress", harm = False, message = text(
        "an operation waited for %d s after all faults had ended, and returned only after another client had begun to write",
        "所有故障结束后，一个操作仍等待了 %d 秒，直到另一个客户端开始写入之后才返回", SILENCE // s))

def write_first(c, state, client): # Lets a clerk write any key before a fault.
    after_silence(c, state, finish, [start_task(c, write, c, client, c.pick(KEYS), LIMIT)])

def reads(c, keys):
    return [lambda key = key: c.get(READER, key, within = LIMIT) for key in keys]

def visit(c, state, tasks = []):
    """Ends a move. Reads the keys that have moved, and writes one. Another shard's key could wake up a stuck group."""
    keys = c.shuffle(moved_keys(state))
    renew = lambda: c.new_clerk(READER) # Only a clerk with the new configuration has to wait for the move.
    after_silence(c, state, end_round, tasks, [renew] + reads(c, keys) + [lambda: write(c, READER, keys[-1], LIMIT)])

def move(c, state):
    publish_move(c, state)
    visit(c, state)

def withhold_reply(c, state):
    """Starts a write whose reply is held back. Returns a function that drops the reply, and checks the retry.

    In between, shards move with their tables of duplicates, which may have an older request of the same clerk.
    """
    key, client = c.pick(KEYS), c.client(RETRIER)
    write_first(c, state, RETRIER)
    leaders = [find_leader(c, group(number)) for number in [1, 2]]
    c.block(leaders, client)
    task = start_task(c, write, c, RETRIER, key, 2 * PATIENCE)
    c.sleep(20 * ms)

    def retry():
        cut_between(c, leaders, [client])
        c.unblock(leaders, client)
        c.sleep(1 * ms)
        after_silence(c, state, end_round, [task], reads(c, [key]))

    return retry

# Rounds.

def one_way_outage(c, state, kind): # Catches a group that mishandles a retry from an earlier configuration.
    c.describe_round(text(
        "From a move's first %s on, the messages in that direction are lost for a while. Meanwhile, the test publishes more configurations.",
        "从分片移动中的第一个 %s起，该方向的消息在一段时间内全部丢失。与此同时，测试发布了更多配置。", describe_kind(kind)))

    def cut(message):
        for a in group(message.source // GROUP):
            for b in group(message.target // GROUP):
                c.cut(a, b)

    retry = withhold_reply(c, state)
    move_until(c, state, kind, cut)

    # The new owner may already serve the shard. A second copy must not replace this write.
    c.new_clerk(WRITER)
    task = start_task(c, write, c, WRITER, c.pick(moved_keys(state)))
    wait_for(c, task, SETTLE)
    c.sleep(SETTLE)

    if c.chance(0.5):
        publish_without_moves(c, state)
    publish_move(c, state)
    c.sleep(OUTAGE)

    visit(c, state, [task])
    retry()

def lagging_group(c, state, number): # Catches a group that mishandles a request from a later configuration.
    c.describe_round(text(
        "Group %d can't reach the controller while the test publishes several configurations. Meanwhile, clerks try to write.",
        "测试发布多个配置期间，组 %d 联系不到控制器。与此同时，多个 clerk 试图写入。", gid(number)))
    c.new_clerk(WRITER) # This clerk learns the configuration before the move.
    write_first(c, state, WRITER)
    retry = withhold_reply(c, state)
    cut_between(c, group(number), group(0))
    publish_move(c, state)
    publish_without_moves(c, state)
    c.sleep(SETTLE)

    key = c.pick(moved_keys(state))
    c.new_clerk(READER)
    tasks = [start_task(c, write, c, client, key, OUTAGE + LIMIT) for client in [WRITER, READER]]
    if c.chance(0.5):
        publish_move(c, state)
        publish_move(c, state)
    c.sleep(SETTLE)

    visit(c, state, tasks)
    move(c, state)
    retry()

def silent_restart(c, state, kind): # Catches a group that doesn't resume a move by itself.
    c.describe_round(text(
        "Both groups restart soon after a move's first %s, while no client works.",
        "在分片移动中的第一个 %s之后不久，两个组都重启，此时没有客户端在工作。", describe_kind(kind)))

    def restart(message):
        c.sleep(c.pick([0, 10 * ms, SETTLE]))
        restart_all(c, range(GROUP, c.servers))

    move_until(c, state, kind, restart)
    for number in [1, 2]:
        find_leader(c, group(number))
    visit(c, state)
    move(c, state)

def inherited_steps(c, state, kinds): # Catches a new leader that never applies its predecessor's last entries.
    c.describe_round(text(
        "During a move, the leader of group %d is cut off right after it has replicated its entries, while no client works.",
        "分片移动期间，组 %d 的领导者刚复制完日志条目就被断开，此时没有客户端在工作。", gid(2)))

    def cut_after_commit(message):
        leader = find_leader(c, group(2))
        c.sleep(DELAY - 1 * us)
        c.wait_messages(leader, group(2), 150 * ms) # Some leaders send entries only with their heartbeats.
        c.sleep(2 * DELAY + DELAY // 2) # The replies have arrived, but the followers don't know of the commit yet.
        cut_off(c, leader)

    for kind in kinds:
        move_until(c, state, kind, cut_after_commit)
        visit(c, state)
        c.sleep(DELETION)
    move(c, state)

def lose_step(c, state, old, senders, reaction):
    """Lets group 1's leader `old` act on the blocked messages of `senders` after it was replaced. Then it leads again.

    `reaction` is the time that it gets before it can learn of the new term.
    """
    state.deposed.append(old)
    cut_between(c, [old], [c.client(WRITER)])
    depose(c, group(1), old)
    task = start_task(c, write, c, WRITER, staying_key(state))
    replaced = wait_for(c, task, OUTAGE)
    c.unblock(senders, old)
    c.sleep(reaction)
    reconnect(c, group(1), old)

    # A group may refuse all requests during a move. Then no client can fill the indexes for which the old leader
    # waits, so the interim leader has to finish the move.
    if replaced:
        elect(c, group(1), old)
    c.heal() # A cut link would lose the blocked messages.
    c.unblock(senders, group(1))
    visit(c, state, [task])
    if not replaced:
        elect(c, group(1), old)

def lost_step(c, state, kind): # Catches a leader that confirms or remembers a step whose entry was never committed.
    c.describe_round(text(
        "A move's first %s reaches a leader of group %d that has just been replaced. The test then tries to get it elected again, without a restart.",
        "分片移动中的第一个 %s到达了组 %d 刚被取代的领导者。随后测试试图让它不经重启再次当选。", describe_kind(kind), gid(1)))
    if move_until(c, state, kind, lambda message: c.block(group(2), group(1))):
        lose_step(c, state, find_leader(c, group(1)), group(2), 20 * ms)
    move(c, state)

def lost_configuration(c, state): # Catches a leader that proposes each configuration only once.
    c.describe_round(text(
        "A new configuration reaches a leader of group %d that has just been replaced. The test then tries to get it elected again, without a restart.",
        "新配置到达了组 %d 刚被取代的领导者。随后测试试图让它不经重启再次当选。", gid(1)))
    c.block(group(0), group(1))
    publish_move(c, state)
    lose_step(c, state, find_leader(c, group(1)), group(0), SETTLE)
    move(c, state)

def outdated_message(c, state, kind): # Catches a group that checks a shard's status, but not the configuration's number.
    c.describe_round(text(
        "A move's first %s is delayed, and group %d changes its leader. The message arrives when the shards move in that direction again.",
        "分片移动中的第一个 %s被延迟，组 %d 更换了领导者。这条消息在分片再次朝同一方向移动时才到达。", describe_kind(kind), gid(1)))
    message = move_until(c, state, kind, lambda m: c.block(m.source, m.target, "reply" if m.reply else "call"))
    if not message:
        return visit(c, state)
    old = find_leader(c, group(1))
    state.deposed.append(old)
    depose(c, group(1), old)
    reconnect(c, group(1), old)

    def overwrite():
        c.new_clerk(WRITER)
        for key in moved_keys(state):
            write(c, WRITER, key)

    # Some services can't go on without the delayed message, so the writes needn't return yet.
    publish_move(c, state)
    task = start_task(c, overwrite)
    if wait_for(c, task, 2 * s):
        c.sleep(SETTLE)
        if message.reply: # Only a leader can act on it.
            elect(c, group(1), old)
        cut_between(c, group(1), group(2))
        publish_move(c, state)
        c.sleep(SETTLE)

    c.heal() # A cut link would lose the delayed message.
    c.unblock(message.source, message.target)
    visit(c, state, [task])

def play(c, giving, disturb, *args):
    """Plays the round `disturb`. `giving` is the group that loses shards in its first move, or None for either."""
    def run():
        state = new_state(c)
        if giving not in [None, giver(state)]:
            move(c, state)
        c.sleep(DELETION)
        disturb(c, state, *args)

    c.round(run)

def leader_loses_configuration(c):
    play(c, None, lost_configuration)

def aimed_rounds(c, messages):
    """Returns arguments for `play`, with random kinds of messages. `messages` are those of a move to group 2."""
    receivers = {kind_of(m): m.target // GROUP for m in messages}
    to_giver = [kind for kind in receivers if receivers[kind] == 1]
    to_taker = [kind for kind in receivers if receivers[kind] == 2]
    replies = [(method, is_reply) for method, is_reply in receivers if is_reply]
    if not (to_giver and to_taker and replies): # For example, a follower may have answered every request.
        return []

    late_reply = c.pick(replies)
    late_method, _ = late_reply
    return [
        (None, one_way_outage, c.pick(replies)),

        # The giver's last message usually confirms the shards, and the taker's first one carries them.
        (2, inherited_steps, [to_giver[-1], to_taker[0]]),
        (1, silent_restart, c.pick(receivers.keys())), # Group 2 joins, so that requests can wake up both groups.
        (1, lost_step, c.pick(to_giver)),
        (2, lost_step, c.pick(3 * to_taker[:1] + to_taker)), # Prefer the step that can lose the shards.

        # Group 1 must be the caller, so that its next leader repeats the call.
        (receivers[late_reply], outdated_message, (late_method, c.chance(0.5))),
    ]

def groups_drift_apart(c):
    """Observes one move, and then plays the first two aimed rounds and a random sample of the others."""
    joins(c, 1)
    known = fill(c, client = READER)

    def first_move():
        joins(c, 2)
        check(c, known, WRITER)

    rounds = aimed_rounds(c, watch(c, first_move)) + [(None, lagging_group, c.rand(1, 2))]
    for round in rounds[:2] + c.shuffle(rounds[2:])[:MOST_ROUNDS - 2]:
        if c.now < LAST_START:
            play(c, *round)

    after_silence(c, new_state(c), end_round, [], reads(c, KEYS))
