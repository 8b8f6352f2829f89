# This file checks one case of an exercise's unit test: a prepared server state, a call of the learner's method, and the
# expected effects. The notes at the end of this file define its terms, such as trial, fault and rival.

load("trial.star", "PERSISTENT", "UNLOCKED", "compared_logs", "encoded", "joined", "judge", "method_name", "role_name", "run", "sentences", "server",
     "shown", "wanted_state")

def outcome(got, ignored = None):
    """Returns the deterministic part of a trial's answer `got`, without the Raft field that `ignored` names."""
    fields = PERSISTENT + ["role", "votes", "commitIndex", "nextIndex", "matchIndex"]
    names = ["rf." + name for name in fields if name != ignored] + ["crash", "sent"]
    if got.get("result2") == "false": # A Start that refuses the command may return any index.
        got = dict(got, result0 = "")
    return {name: value for name, value in got.items() if name in names or name.startswith(("result", "args.", "sent.Term", "sent.Prev", "sent.Entries"))}

def rivals(state):
    """Returns a rival goroutine's possible actions, as (description, request fields). Each also appends an entry."""
    term, last = state["currentTerm"], state["snapshotIndex"] + len(state["log"])
    elected = dict(votedFor = state["me"], nextIndex = [last + 1] * state["servers"], matchIndex = [0] * state["servers"])
    all = [(text("makes S%d %v in term %d", "使 S%d 成为%v，任期变为 %d", state["me"], role_name(role), term + 1), dict(fields, role = role, currentTerm = term + 1))
           for role, fields in [("follower", dict(votedFor = -1)), ("leader", elected)]]
    if state["role"] != "candidate":
        all.append((text("appends an entry", "追加了一个条目"), dict(currentTerm = term)))
    return [(words, {"rival." + name: value for name, value in fields.items()}) for words, fields in all]

def mixes(c, method, state, args, more, openings):
    """Checks that the call is atomic: a rival goroutine during the call must look as if it ran before or after it."""
    for words, rival in rivals(state):
        tried = [run(c, method, state, args, dict(more, rivalAt = at, **rival)) for at in ["before", "after"] + list(range(1, openings + 1))]
        for got in tried[2:]:
            if outcome(got) not in [outcome(tried[0]), outcome(tried[1])]:
                return text(
                    "While rf.mu is free, another goroutine %v. %s should hold the lock from its first look at rf to its last, but it mixes old and new values",
                    "rf.mu 空闲时，另一个 goroutine %v。%s 从第一次到最后一次访问 rf 都应持有锁，实际却混用了新值和旧值", words, method_name(method))
    return None

def sends_too_late(c, method, state, args, more): # Catches a request that is built after the lock was released.
    words, rival = rivals(state)[0]
    if run(c, method, state, args, dict(more, rivalAt = "after", **rival)).get("sent.Term") == str(rival["rival.currentTerm"]):
        return text(
            "Right after the call, another goroutine %v. The request should be built before that, but a new goroutine builds it later, with the new term",
            "调用刚结束，另一个 goroutine 就%v。请求应在这之前构造，实际却是新的 goroutine 事后用新任期构造的", words)
    return None

def loses_to_rival(c, method, state, args, more, got): # Returns a mistake that only a rival goroutine exposes, if any.
    openings = int(got.get("openings", "0")) # how often another goroutine could have taken rf.mu
    given = 0 if method == "Start" else 2 # In the other methods, the provided code locks and unlocks once.
    fault = method in UNLOCKED and openings > given and mixes(c, method, state, args, more, min(openings, 12))
    return fault or (got.get("sentLater") == "true" and sends_too_late(c, method, state, args, more))

def fixed_timeout(c, method, state, args, more, got): # Reports a mistake if 16 more calls all set the same timeout.
    for _ in range(16):
        if run(c, method, state, args, more)["rf.deadline"] != got["rf.deadline"]:
            return None
    return text("The new timeout should be random, as in rf.resetTimer, but it is always %s ms", "新的超时应像 rf.resetTimer 那样是随机的，实际却总是 %s 毫秒", got["rf.deadline"])

def fields_read(c, method, state, args, more, got):
    """Returns the Raft fields that affect the call. It finds them by repeating the call with low and high values."""
    low, n = state["snapshotIndex"], state["servers"]
    high = low + len(state["log"])
    read = []
    for name, values in dict(
        votedFor = [-1, state["me"]], votes = [0, n], commitIndex = [low, high], lastApplied = [low, high], deadline = [-500, 250],
        nextHeartbeat = [-500, 500], matchIndex = [[low] * n, [high] * n], nextIndex = [[low] * n, [low + 1] * n, [high + 1] * n],
    ).items():
        for value in [v for v in values if v != state.get(name, v)]:
            changed = dict(state, **{name: value})
            other = run(c, method, changed, args, more)
            if "stuck" in other: # The stuck call may still be running, so start no more trials.
                return read
            restarts = [str(before["deadline"]) != after["rf.deadline"] for before, after in [(changed, other), (state, got)]]
            if outcome(other, name) != outcome(got, name) or restarts[0] != restarts[1]:
                read.append(name)
                break
    return read

def old_values(state, names, texts):
    """Returns a list of at most one sentence, which gives the named fields' initial values unless `texts` has them."""
    values = [text("rf.%s is %v", "rf.%s 是 %v", name, shown("rf." + name, encoded(state[name]))) for name in names if "rf." + name not in str(texts)]
    return [text("Before the call, %v.", "调用之前，%v。", joined(values, "，"))] if values else []

def checker(c, property, method, excused = None, judge = judge, told = []):
    """Returns two functions: `case` calls the method and checks the effects, and `report` fails with a given mistake.

    The method may call a later exercise's code. If excused(state, args) finds that code wrong, this check ignores the
    mistake. `told` lists the Raft fields whose values the description of each case already gives.
    """

    def fail(got, words, logs = None):
        c.fail("No Deadlock" if "stuck" in got else property, sentences(*words), logs = logs)

    def counts(fault, state, args):
        return fault and not (excused and excused(state, args))

    def report(situation, got, fault, state = server(), args = []):
        if counts(fault, state, args):
            fail(got, [situation, fault])

    def case(situation, state, args = [], more = {}, event = None, before = None, **wants):
        """`situation` describes the case to the learner.

        If the log ends up wrong, the website draws it, and shows `event` instead: the situation without the log's
        contents. `before` is the state whose log it draws first, by default `state`.
        """
        got = run(c, method, state, args, more)
        if "missing" in got and method:
            c.fail(property, text("The folder should have the method %s by this step, but it doesn't", "到这一步时文件夹里应有方法 %s，实际却没有", method))
        fault = judge(c, method, state, got, **wants)
        if counts(fault, state, args):
            repeatable = method and got.get("took", "0") == "0" and "stuck" not in got and "raced" not in got and "how" not in more
            read = fields_read(c, method, state, args, more, got) if repeatable else []
            values = old_values(state, [name for name in read if name not in told], [situation, fault])
            logs = compared_logs(event and sentences(event, *values), before or state, wanted_state(state, wants.get("sets", {})), got)
            fail(got, [situation] + values + [fault], logs)
        if fault:
            return

        if state["log"] or "disk.Log" in more:
            same = run(c, method, state, args, more, equal = True)
            equal = text("All commands are equal, because a client has sent the same one again and again.", "所有命令都相同，因为客户端反复发送了同一条命令。")
            report(sentences(situation, equal), same, judge(c, method, state, same, **wants), state, args)
        report(situation, got, loses_to_rival(c, method, state, args, more, got), state, args)
        if wants.get("timer"):
            report(situation, got, fixed_timeout(c, method, state, args, more, got), state, args)

    return struct(case = case, report = report)

# A case that passes is repeated with equal commands, and with a rival at each opening. The terms are:
#   trial    one call of the learner's method on a prepared server. The function `run` of trial.star performs it.
#   more     additional fields for a trial's request
#   got      a trial's answer: a dict of strings, such as got["rf.role"] for the server's role after the call
#   wants    the expected effects, as keyword arguments for the function `judge` of trial.star
#   fault    a sentence that describes the learner's mistake. None or False means that there is no mistake.
#   opening  a moment during the call at which rf.mu is free
#   rival    a goroutine that changes the server's state at an opening, or right before or after the call
