# This file moves shards back and forth between groups 1 and 2, and injects a fault at one message of each move. That
# catches moves that get stuck or lose data.

load("kv/busy.star", "BUSY_LIMIT", "cut_between", "find_leader", "prepare_operations", "reads_of", "restart_all", "under_load")
load("kv/comeback.star", "depose")
load("kv/ending.star", "end_round")
load("kv/freeze.star", "freeze", "may_freeze", "thaw")
load("kv/sweep.star", "start_task", "wait_for")
load("kv/walk.star", "others")
load("work.star", "GROUP", "KEYS", "SETTLE", "check_key", "ending_with", "ending_with_each", "fill", "gid", "group", "joins", "keys_of", "leaves", "owner", "query", "steady", "stop", "toggle")

WRITER = 4 # In the test `handover`, this client writes while another one waits.

MOST_MOVES = 8 # More moves would exceed the CPU budget of a run.
MOST_RESTARTS = 4 # enough for the requests and replies that transfer a shard and delete it
FROZEN_MOVES = 4
MOST_LOSSES = 8 # of replies from the store during InitConfig
LATE = 1500 * ms # Within this delay, most services send a message again, and finish the move.

def kind_of(message):
    return (message.method, message.reply)

def describe_kind(kind):
    method, is_reply = kind
    return text("reply to %s", "%s 的回复", method) if is_reply else text("request %s", "%s 请求", method)

def is_follower(c, node): # The first GROUP nodes store the configurations, and the nodes from c.servers on are clients.
    return node >= GROUP and node < c.servers and c.leader(among = [node]) == None

def next_messages(c, within): # Since 2025 (c.versions), the controller on client 0 moves the shards.
    """Waits for a move's next messages and returns them. It ignores followers, which mostly reply "wrong leader"."""
    a, b = ([c.client(0)], range(c.servers)) if c.versions else (group(1), group(2))
    return [m for m in c.wait_messages(a, b, within) if not is_follower(c, m.source) and not is_follower(c, m.target)]

def wait_for_kind(c, kind):
    """Returns the next message of this kind while it is in flight, or None after 2 s."""
    end = c.now + 2 * s
    while c.now < end:
        for message in next_messages(c, end - c.now):
            if kind_of(message) == kind:
                return message
    return None

def lose(c, message):
    c.intercept(message.source, message.target, "drop")

def cut_off(c, leader):
    """Cuts a leader off from its followers until they elect a new leader. Clients and other groups still reach it.

    Then it crashes. That ends the RPCs that wait there for a command, which a group without shards never gets.
    """
    depose(c, group(leader // GROUP), leader)
    c.crash(leader)

def cut_sender(c, message):
    cut_off(c, message.source)

def cut_receiver(c, message):
    cut_off(c, message.target)

def faults_for(c, message): # Returns the faults that apply. Only servers of replica groups can be cut off.
    ends = [(message.source, cut_sender), (message.target, cut_receiver)]

    # The test shards/sweep_move loses the requests, and the replies of the store.
    losses = [lose] if message.reply and message.source >= GROUP else []
    return losses + [fault for node, fault in ends if node >= GROUP and node < c.servers]

def first_config(c):
    """Lets group 1 join. Since 2025, the store's reply to each request of InitConfig is lost once."""
    if not c.versions:
        return joins(c, 1, first = True)

    task = start_task(c, lambda: joins(c, 1, first = True, within = 30 * s))
    replies = 0
    while not task.done() and replies < 2 * MOST_LOSSES:
        for message in c.wait_messages(c.client(0), group(0), 20 * ms):
            if message.reply:
                if replies % 2 == 0: # The reply after a lost one answers the retry.
                    lose(c, message)
                replies += 1
    return task.join()

def first_join(c):
    joins(c, 2, sure = False)

def watch(c, move):
    """Calls move(), and returns the messages that it causes. They show which RPCs the service uses."""
    messages, done = [], []
    c.spawn(lambda: done.append(move() or c.now))
    while not done or c.now < done[0] + 300 * ms: # Keep watching, because old shards are deleted after the move.
        messages += next_messages(c, 50 * ms)
    return messages

def strike(c, kind, skip, fault):
    """Lets `skip` messages of this kind pass, and injects the fault at the next one. Gives up after 2 s."""
    end = c.now + 2 * s
    while c.now < end:
        for message in next_messages(c, end - c.now):
            if kind_of(message) == kind and fault in faults_for(c, message):
                if skip == 0:
                    return fault(c, message)
                skip -= 1

def moves_under_faults(c):
    """Since 2025: observes one move, and then tries random pairs of a message kind and a fault."""
    joins(c, 1, first = True)
    known = fill(c, client = 1)

    def visit(keys):
        for key in keys:
            check_key(c, known, key, client = 1)

    messages = watch(c, lambda: first_join(c) or visit(KEYS))
    moving = [k for k in KEYS if owner(c, k) == gid(2)]
    if not moving:
        c.expect(gid(2) in query(c).groups, "Shard Assignment", text("Join has returned, but the configuration lacks the new group", "Join 已经返回，配置里却没有新加入的组"))
        moving = KEYS
    kinds = [kind_of(m) for m in messages]
    plan = {(kind_of(m), fault): True for m in messages for fault in faults_for(c, m)}
    after_move = ending_with(c, writer = 2)

    def play(key, tag, change, kind, fault):
        c.append(1, key, tag)
        known[key] += tag
        task = start_task(c, lambda: change(c, 2, sure = False, within = 30 * s))
        strike(c, kind, c.pick([0, 0, c.rand(0, len([k for k in kinds if k == kind]) - 1)]), fault)

        # Read only the keys that moved. A request for another shard could wake up a group that is stuck, and only a
        # round that stalls gets that help, from the ending's writer.
        end_round(c, after_move, [task], [lambda: visit(c.shuffle(moving))])

    for n, (kind, fault) in enumerate(c.shuffle(plan)[:MOST_MOVES]):
        play(c.pick(moving), "<m%d>" % n, [leaves, joins][n % 2], kind, fault)
        c.sleep(200 * ms)
    visit(KEYS)

def faults_during_handover(c):
    """Until 2024: restarts servers at each kind of message of a move, while a client keeps working. Then it lets
    retries overtake the messages that carry the shards.

    The groups 1 and 2 must have joined. The test needs a tiny max_state, so that each step causes a snapshot.
    """
    outdated, current, worker = 1, 2, 3 # clients
    moving = keys_of(c, KEYS, [2]) or KEYS
    staying = [key for key in KEYS if key not in moving] or KEYS

    def visit():
        for key in moving:
            c.get(0, key)

    def restart_groups(kind):
        key = c.pick(moving)
        c.get(outdated, key)
        change = c.spawn(toggle, c, 2, 0)
        wait_for_kind(c, kind)

        # The move stands still until a clerk with the old configuration, and then a new clerk, have tried to write.
        cut_between(c, group(1), group(2))
        c.sleep(SETTLE)
        restart_all(c, range(GROUP, c.servers))
        for number in [1, 2]:
            find_leader(c, group(number))
        c.new_clerk(current)
        writes = []
        for client in [outdated, current]:
            writes.append(start_task(c, lambda client = client: c.append(client, key, "<r%d.%d>" % (client, c.now // ms), within = BUSY_LIMIT)))
            wait_for(c, writes[-1], 100 * ms)

        def recover():
            change.join()
            visit()
            for write in writes:
                write.join()
            c.get(0, key)

        return recover

    def restart_controller():
        toggle(c, 2, 0)
        restart_all(c, group(0))
        c.new_clerk(0) # Only a clerk with the new configuration has to wait for the move.
        return visit

    def deliver_late(): # Catches a group that installs a second copy of a shard over newer writes.
        c.describe_round(text("During a move, the first messages from the old group's leader to the new group's leader take %d ms. Meanwhile, a clerk tries to write.",
            "分片移动期间，旧组的领导者最先发给新组领导者的消息需要 %d 毫秒才到达。与此同时，一个 clerk 试图写入。", LATE // ms))
        old, new = (2, 1) if gid(2) in query(c).groups else (1, 2)
        sender, receiver = find_leader(c, group(old)), find_leader(c, group(new))
        c.network(link(min = LATE, max = LATE), source = sender, target = receiver)
        change = c.spawn(toggle, c, 2, 0)
        c.wait_messages(sender, receiver, 2 * s)
        c.sleep(SETTLE) # The first attempt may fail, because only one group knows the new configuration.
        c.network(steady, source = sender, target = receiver)
        arrival = c.now + LATE

        def overtake():
            change.join()
            for key in moving:
                c.append(0, key, "<overtakes>")
            c.sleep(max(0, arrival - c.now) + SETTLE)

        end_round(c, ending_with(c, WRITER), [start_task(c, overtake)], [visit])

    def play(description, disturb, *args):
        c.describe_round(description)
        under_load(c, ending_with(c, WRITER), {worker: staying[0]}, lambda: disturb(*args))
        c.sleep(200 * ms) # Old shards are deleted after the move.

    def observed_move():
        leaves(c, 2)
        c.new_clerk(0)
        visit()

    kinds = {kind_of(m): True for m in watch(c, observed_move)}
    for kind in kinds.keys()[:MOST_RESTARTS]:
        c.round(play, text("The test waits for a move's first %s, and restarts both groups. Clerks then try to write.",
            "测试等待分片移动中的第一个 %s，然后重启两个组。随后多个 clerk 试图写入。", describe_kind(kind)), restart_groups, kind)
    c.round(play, text("The controller's servers restart right after a change.", "变更之后，控制器的服务器立即重启。"), restart_controller)
    c.round(deliver_late)

def freezes_during_moves(c):
    """Until 2024: freezes a leader at a random message of each move, while clerks write to the moving shards."""
    def move(key):
        toggle(c, 2, 0)
        c.new_clerk(0) # Only a clerk with the new configuration has to wait for the move.
        c.append(0, key, "<f0.%d>" % (c.now // ms), within = BUSY_LIMIT)

    def write(client, key):
        c.append(client, key, "<f%d.%d>" % (client, c.now // ms), within = BUSY_LIMIT)
        c.get(client, key, within = BUSY_LIMIT)

    def freeze_leader(servers):
        leader = find_leader(c, servers)
        if freeze(c, servers, leader):
            find_leader(c, others(servers, leader))
            c.sleep(c.pick([0, SETTLE])) # The successor may finish the move, and accept writes.
            thaw(c, servers, leader)

    def play():
        c.describe_round(text(
            "During each move, a leader freezes, as under SIGSTOP, until its group has elected another one.",
            "每次分片移动期间，都有一个领导者被冻结（如同收到 SIGSTOP），直到它的组选出新的领导者。"))
        if gid(2) not in query(c).groups:
            joins(c, 2)
        moving = keys_of(c, KEYS, [2]) or KEYS
        for _ in range(FROZEN_MOVES):
            key = c.pick(moving)
            tasks = [start_task(c, move, key)]
            c.wait_messages(group(1), group(2), 2 * s)
            tasks += [start_task(c, write, client, key) for client in range(1, WRITER)]
            for _ in range(c.rand(0, 2 * len(moving))):
                next_messages(c, 10 * ms)
            freeze_leader(group(c.rand(1, 2)))

            # MIT lets an RPC wait at a deposed leader until the next command, but a group without shards gets none.
            end_round(c, ending_with(c, WRITER, rescue = range(GROUP, c.servers)), tasks)

        # An RPC for a shard that no client has used may still wait, and would hold up the next round's move.
        restart_all(c, range(GROUP, c.servers))
        end_round(c, ending_with(c, WRITER))

    if may_freeze(c, group(1)):
        c.round(play)

def keys_at_departed_group(c): # Catches a clerk that asks for the configuration only after ErrWrongGroup.
    """Until 2024: sends each operation to a group that has left and stopped. The grader checks the results."""
    c.describe_round(text(
        "Group %d leaves, and is shut down after its shards have moved. Then clerks with the old configuration use their keys.",
        "组 %d 离开，并在分片移走之后被关闭。随后，持有旧配置的 clerk 使用各自的键。", gid(2)))
    if gid(2) not in query(c).groups:
        joins(c, 2)
    moving = keys_of(c, KEYS, [2]) or KEYS
    keys = {client: c.pick(moving) for client in range(1, WRITER)}
    for client in keys:
        c.new_clerk(client)
    runs = prepare_operations(c, keys)

    # As in MIT's TestJoinLeave, all keys are read first, and the groups get another second to confirm the move.
    leaves(c, 2)
    c.new_clerk(0)
    for key in moving:
        c.get(0, key)
    c.sleep(1 * s)
    stop(c, 2)
    end_round(c, ending_with(c, WRITER), [start_task(c, run) for run in runs.values()], reads_of(c, keys))

def successor_finishes_move(c): # Catches a server that takes part only in the moves that began while it was leader.
    """Until 2024: group 2, which must have left, joins again. Group 1's leader crashes before it can send a shard."""
    c.describe_round(text(
        "The groups can't reach each other when a move begins. Then the leader of group %d crashes, and stays down.",
        "分片开始移动时，两个组互相联系不到。随后组 %d 的领导者崩溃，并且一直没有重启。", gid(1)))
    cut_between(c, group(1), group(2))
    joins(c, 2)
    c.sleep(2 * SETTLE) # The leader polls the controller, and then its followers apply the configuration.
    c.crash(find_leader(c, group(1)))
    c.new_clerk(0) # Only a clerk with the new configuration has to wait for the move.

    reads = [lambda key = key: c.get(0, key, within = BUSY_LIMIT) for key in keys_of(c, KEYS, [2])]
    end_round(c, ending_with_each(c, {1: WRITER, 2: WRITER - 1}), read_back = reads)
