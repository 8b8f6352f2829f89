# A trial calls one of the learner's methods on a prepared server. The Go package given/raftlabtrial runs it.
# A trial's request and its answer (`got`) map names to strings. "0" is the method's first argument. The prefixes are:
#   "rf."      a field of the server           "0."        a field of the first argument
#   "sent."    the last RPC that it sent       "reply."    the reply to its first RPC
#   "disk."    its saved state                 "save0."    its state and disk at its first save
#   "rival."   set by a competing goroutine    "earlier."  a field's value during an earlier call

# Returns a command that names its entry's index and term, so that the checks notice a misplaced command.
def command(index, term):
    return "c@%dt%d" % (index, term)

def alike(value):
    """Makes all commands in an encoded value equal."""
    return ",".join([item.split("@")[0] for item in value.split(",")])

def entry(index, term):
    return "%d:%s" % (term, command(index, term))

def entries(first, terms): # Encodes entries with these terms, starting at the index first.
    return ",".join([entry(first + i, term) for i, term in enumerate(terms)])

def encoded(value):
    if type(value) == "list":
        return ",".join([str(x) for x in value])
    return str(value).lower() if type(value) == "bool" else str(value)

def whole_log(snapshot_index, terms):
    """Encodes rf.log from its entries' terms. The placeholder rf.log[0] has term 1 after a snapshot, or else 0."""
    return "%d:,%s" % (min(snapshot_index, 1), entries(snapshot_index + 1, terms))

def server(**fields):
    """Returns a server's state. `log` lists the entries' terms, and times are in ms from now."""
    state = dict(servers = 3, me = 0, role = "follower", currentTerm = 3, votedFor = -1, log = [], snapshotIndex = 0, deadline = 7)
    state.update(fields)
    covered = state["snapshotIndex"]
    votes = {"follower": 0, "candidate": 1, "leader": state["servers"] // 2 + 1}[state["role"]]
    for name, value in dict(votes = votes, commitIndex = covered, lastApplied = covered, snapshot = "old" if covered else "").items():
        state.setdefault(name, value)
    return state

def leader(**fields):
    state = server(role = "leader", votedFor = fields.get("me", 0), nextHeartbeat = 50, **fields)
    state.setdefault("matchIndex", [0] * state["servers"])
    state.setdefault("nextIndex", [state["snapshotIndex"] + len(state["log"]) + 1] * state["servers"])
    return state

def others(state):
    return [i for i in range(state["servers"]) if i != state["me"]]

# These methods are called without the lock. The empty name stands for a trial that only calls Make.
UNLOCKED = ["RequestVote", "AppendEntries", "Start", "Snapshot", "sendEntries", "sendSnapshot", ""]

FIELDS = [
    "mu", "committed", "dead", "currentTerm", "votedFor", "log", "snapshotIndex", "snapshot", "role", "deadline", "votes",
    "commitIndex", "lastApplied", "nextHeartbeat", "nextIndex", "matchIndex",
]

LONGEST = 3600 * s # the time limit of a test, in virtual time

def run(c, method, state, args = [], more = {}, equal = False): # `more` has additional fields for the request.
    """Calls the method on a server with this state, and returns the answer. `equal` makes all commands the same."""
    request = {"call": method, "locked": "" if method in UNLOCKED else "yes"}
    for name, value in state.items():
        if name in ["servers", "me"]:
            request[name] = value
        elif method:
            request["rf." + name] = whole_log(state["snapshotIndex"], value) if name == "log" else value
    for i, arg in enumerate(args):
        request.update({"%d.%s" % (i, name): value for name, value in arg.items()} if type(arg) == "dict" else {str(i): arg})
    request.update(more)
    c.until(10 * ms) # Wait for the server to start.
    pairs = [name + "=" + encoded(value) for name, value in request.items()]
    answer = c.submit(0, " ".join([alike(pair) if equal else pair for pair in pairs]), within = LONGEST).value
    got = dict([line.split("=", 1) for line in answer.splitlines()])
    for name in FIELDS:
        if "rf." + name not in got:
            c.fail("No Panic", text("The checks need the field rf.%s, but it is gone. Put it back into raft/raft.go", "检查需要字段 rf.%s，但它不见了。请把它放回 raft/raft.go", name))
    return got

# Helpers that build the messages for the learner.

def joined(items, zh = None):
    """Joins items as in "1, 2 and 3". To join clauses, pass the Chinese separator as `zh`."""
    if len(items) == 1:
        return items[0]
    out = items[0]
    for item in items[1:-1]:
        out = text("%v, %v", "%v" + (zh or "、") + "%v", out, item)
    return text("%v and %v", "%v" + (zh or " 和 ") + "%v", out, items[-1])

def sentences(*all):
    out = all[0]
    for more in all[1:]:
        out = text("%v %v", "%v%v", out, more)
    return out

def role_name(role):
    return {"follower": text("a follower", "跟随者"), "candidate": text("a candidate", "候选人"), "leader": text("the leader", "领导者")}[role]

def terms_of(log):
    return [e.split(":")[0] for e in log.split(",") if e]

def some_entries(terms):
    terms = [str(t) for t in terms]
    if not terms:
        return text("no entries", "0 个条目")
    if len(terms) == 1:
        return text("1 entry, of term %v", "1 个条目，任期为 %v", terms[0])
    if len(terms) > 8 and terms == terms[:1] * len(terms):
        return text("%d entries, all of term %v", "%d 个条目，任期都是 %v", len(terms), terms[0])
    return text("%d entries, of terms %v", "%d 个条目，任期依次为 %v", len(terms), joined(terms))

def discarded(state): # Describes a snapshot to a learner who hasn't met snapshots yet, but must allow for them.
    return text(
        "To save space, it has discarded its entries up to index %d, as a later step will do. rf.lastIndex() and rf.entry(index) allow for that, but len(rf.log) and rf.log[index] don't.",
        "为了节省空间，它丢弃了索引 %d 及之前的条目（后面的步骤会这样做）。rf.lastIndex() 和 rf.entry(index) 考虑到了这一点，len(rf.log) 和 rf.log[index] 则没有。",
        state["snapshotIndex"])

def its_log(state, knows_snapshots = False):
    n, terms = state["snapshotIndex"], state["log"]
    if not n:
        return text("Its log has %v.", "它的日志里有 %v。", some_entries(terms))
    if not knows_snapshots:
        return sentences(discarded(state), text("From index %d on, its log has %v.", "从索引 %d 起，它的日志里有 %v。", n + 1, some_entries(terms)))
    return text(
        "A snapshot has replaced its entries up to index %d, so an entry's index is not its position in rf.log. After that, its log has %v.",
        "索引 %d 及之前的条目已被快照取代，所以条目的索引不等于它在 rf.log 中的位置。快照之后，日志里有 %v。",
        n, some_entries(terms))

def some_servers(numbers):
    return joined(["S%s" % n for n in numbers]) if numbers else text("nobody", "（无）")

def shown(name, value): # Formats the encoded value of the named field for a message.
    if name in ["rf.deadline", "rf.nextHeartbeat"]:
        return text("%s ms ago", "%s 毫秒前", value[1:]) if value.startswith("-") else text("%s ms ahead", "%s 毫秒后", value)
    if name.lower().endswith("votedfor") and value == "-1":
        return "nobody"
    if name.lower().endswith("snapshot"):
        return {"": text("empty", "空的"), "old": text("the old snapshot", "旧快照"), "new": text("the new snapshot", "新快照")}.get(value, text("something else", "别的内容"))
    return "[%s]" % value.replace(",", " ") if "," in value else value or '""'

# Checks of a trial's answer. Each returns a fault, which is a sentence that describes the mistake, or None.

def differs(name, want, got):
    if encoded(want) != got:
        return text("%s should be %v, but it is %v", "%s 应为 %v，实际是 %v", name, shown(name, encoded(want)), shown(name, got))
    return None

def afterwards(fault):
    return fault and text("Afterwards, %v", "之后，%v", fault)

def changes_wrongly(name, old, want, got):
    """Returns a fault unless the field has the value `want`. `old` is the field's value before the call."""
    if encoded(want) == got:
        return None
    was, wanted, found = [shown(name, encoded(value)) for value in [old, want, got]]
    if encoded(old) == got:
        return text("Afterwards, %s should be %v, but it is still %v", "之后，%s 应为 %v，实际仍是 %v", name, wanted, found)
    if old == want:
        return text("Afterwards, %s should still be %v, but it is %v", "之后，%s 应仍为 %v，实际是 %v", name, wanted, found)
    return text("Afterwards, %s should be %v, but it has changed from %v to %v", "之后，%s 应为 %v，实际却从 %v 变成了 %v", name, wanted, was, found)

def first_of(faults):
    return ([fault for fault in faults if fault] + [None])[0]

def entries_differ(name, want, got):
    if terms_of(want) != terms_of(got):
        return text("%v should have %v, but it has %v", "%v 应有 %v，实际有 %v", name, some_entries(terms_of(want)), some_entries(terms_of(got)))
    if got not in [want, alike(want)]:
        return text("%v should have each entry with its command, but only the terms are right", "%v 中每个条目都应带着自己的命令，实际只有任期是对的", name)
    return None

def log_differs(name, first, placeholder_term, terms, got):
    placeholder, _, rest = got.partition(",")
    if not placeholder:
        return text("%s should begin with a placeholder, but it is empty", "%s 应以占位条目开头，实际却是空的", name)
    wrong_placeholder = differs(name + "[0].Term", placeholder_term, terms_of(placeholder)[0])
    if first > 1: # With a snapshot, the learner might count the placeholder as an entry, so be explicit.
        name = text("%s[1:], the part after the placeholder,", "%s[1:]（不含占位条目）", name)
    return entries_differ(name, entries(first, terms), rest) or wrong_placeholder

def method_name(method):
    """Returns a method's name for a message. Without "rf.", names such as `still` and `has` read as English words."""
    return "rf." + method if method else "Make"

def unfinished(method, got):
    """Returns a fault if the call panicked, blocked forever, or took any time."""
    method = method_name(method)
    if "crash" in got:
        return text("%s should return, but it crashed at %s: %s", "%s 应当正常返回，却在 %s 崩溃了：%s", method, got.get("crashAt", "raft/raft.go"), got["crash"])
    if "stuck" in got and got["sent"]:
        return text("%s should return at once, but it waits for the reply of %v", "%s 应当立即返回，却在等待 %v 的回复", method, some_servers(got["sent"].split(",")[-1:]))
    if "stuck" in got:
        return text("%s should return at once, but it never returns. Look for an endless loop, or for a call that blocks, such as locking a mutex that is already locked", "%s 应当立即返回，却一直没有返回。请检查有没有死循环，或者会阻塞的调用，比如对已经锁上的互斥锁再次加锁", method)
    if got.get("took", "0") != "0":
        return text("%s should return at once, but it waits for %s ms", "%s 应当立即返回，却等待了 %s 毫秒", method, got["took"])
    return None

def lets_go(method, got):
    """Returns a fault if the method released its caller's lock. The caller relies on the state staying the same."""
    if "openings" in got and method not in UNLOCKED + ["askAll"]: # askAll runs last, so it may unlock.
        return text(
            "%s should keep rf.mu locked, but it unlocks it, and so lets another goroutine change the state",
            "%s 应让 rf.mu 一直锁着，实际却中途解锁，另一个 goroutine 就能趁机改变状态", method_name(method))
    return None

def misuses_lock(method, got):
    if got.get("locked") == "true" and method in UNLOCKED:
        return text("rf.mu should be unlocked when %s returns, but it is still locked", "%s 返回时 rf.mu 应已解锁，实际仍锁着", method_name(method))
    if got.get("locked") == "false" and method not in UNLOCKED:
        return text("rf.mu should be locked when %s returns, because its caller unlocks it. But it is unlocked", "%s 返回时 rf.mu 应仍锁着，因为要由调用者来解锁。实际却已解锁", method_name(method))
    if "changedUnlocked" in got:
        return text("rf.%s should change only while rf.mu is locked, but it changes without the lock", "rf.%s 只应在持有 rf.mu 时修改，实际修改时却没有持有锁", got["changedUnlocked"])
    if "raced" in got:
        return text("The request should be built while rf.mu is locked, but a new goroutine builds it without the lock", "应在持有 rf.mu 时构造请求，实际却是新的 goroutine 在不持有锁时构造的")
    if "shared" in got:
        return text("args.Entries should be a copy, but it changes when rf.log changes", "args.Entries 应是一份副本，实际却会随 rf.log 一起改变")
    if "overwritten" in got:
        return text(
            "The old snapshot's bytes should stay as they are, because the service or a request may still read them without the lock. But they are overwritten. Assign another slice to rf.snapshot instead",
            "旧快照的字节应保持不变，因为服务或某个请求可能还在不持有锁的情况下读取它们。实际却被覆盖了。请改为给 rf.snapshot 赋一个别的切片")
    return lets_go(method, got)

PERSISTENT = ["currentTerm", "votedFor", "log", "snapshotIndex", "snapshot"]

def wrong_field(name, state, want, found):
    if name == "log":
        return afterwards(log_differs("rf.log", want["snapshotIndex"] + 1, want["placeholder"], want[name], found))
    numbers = found.split(",")
    if type(want[name]) == "list" and len(numbers) == state["servers"]: # The server's own element may have any value.
        return first_of([changes_wrongly("rf.%s[%d]" % (name, i), state[name][i], want[name][i], numbers[i]) for i in others(state)])
    return changes_wrongly("rf." + name, state[name], want[name], found)

def wanted_state(state, sets):
    want = dict(state, placeholder = min(state["snapshotIndex"], 1))
    want.update(sets)
    return want

def compared_logs(event, before, want, got):
    """Returns the argument `logs` of c.fail if the judge found that rf.log has the wrong entries, and otherwise None."""
    if not event or got.get("wrongField") != "log" or not got["rf.log"]:
        return None
    found = [int(term) for term in terms_of(got["rf.log"])[1:]]
    if found == want["log"]: # Only the placeholder or a command is wrong, and the drawing shows neither.
        return None
    first = want["snapshotIndex"] + 1
    return (event, (before["snapshotIndex"] + 1, before["log"]), (first, want["log"]), (first, found))

def wrong_state(state, sets, got):
    """Returns the first fault in the state, or None.

    The dict `sets` has the expected values, where None allows any value. Other fields must not change.
    The key "placeholder" stands for the term of rf.log[0].
    If the fault is a field's value, the field's name is stored in got["wrongField"].
    """
    want = wanted_state(state, sets)
    if want["role"] != "candidate":
        want["votes"] = None
    for name in ["role", "currentTerm", "votedFor", "votes", "snapshotIndex", "log", "snapshot", "matchIndex", "nextIndex", "commitIndex", "lastApplied"]:
        fault = want.get(name) != None and wrong_field(name, state, want, got["rf." + name])
        if fault:
            got["wrongField"] = name
            return fault
    if (sets.get("commitIndex") or 0) > state["commitIndex"] and "woken" not in got:
        return text("The applier should wake up when rf.commitIndex rises, but it doesn't. rf.commitUpTo would wake it", "rf.commitIndex 增加时 applier 应被唤醒，实际却没有。rf.commitUpTo 会唤醒它")
    return None

def wrong_timer(restarts, state, got): # `restarts` is whether the election timer must restart. None allows both.
    deadline = int(got["rf.deadline"])
    if restarts == True and deadline <= state["deadline"]:
        return text("The election timer should restart, but it doesn't", "选举计时器应当重置，实际却没有")
    if restarts == True and (deadline < 300 or deadline > 600):
        return text("The election timer should restart with 300 to 600 ms, but it has %d ms", "选举计时器应重置为 300 到 600 毫秒，实际是 %d 毫秒", deadline)
    if restarts == False and deadline != state["deadline"]:
        return text("The election timer should run on, but it restarts", "选举计时器应当继续计时，实际却被重置了")
    return None

def wrong_requests(servers, got):
    sent = sorted([int(n) for n in got["sent"].split(",") if n])
    if servers == [] and sent:
        return text("No request should go out, but the server sends to %v", "不应发出任何请求，实际却发给了 %v", some_servers(sent))
    if servers != None and sent != servers:
        return text("Requests should go to %v, but they go to %v", "请求应发给：%v。实际发给了：%v", some_servers(servers), some_servers(sent))
    return None

def each_save(got):
    """Returns a dict for each save to disk. Dict N has the answer's "saveN." fields, without that prefix."""
    prefixes = ["save%d." % i for i in range(int(got.get("saves", "0")))]
    return [{name[len(prefix):]: value for name, value in got.items() if name.startswith(prefix)} for prefix in prefixes]

def half_done(state, save, got):
    """Returns the name of a field that would be inconsistent after a crash right after this save, or None."""
    if save["rf.currentTerm"] != got["rf.currentTerm"] and state["votedFor"] not in [-1, int(save["rf.votedFor"])]:
        return "currentTerm"
    if got["rf.snapshotIndex"] == str(state["snapshotIndex"]):
        return None
    old = [str(state["snapshotIndex"]), state["snapshot"], terms_of(whole_log(state["snapshotIndex"], state["log"]))]
    saved, new = [[at["rf.snapshotIndex"], at["rf.snapshot"], terms_of(at["rf.log"])] for at in [save, got]]
    return first_of([name for name, a, b in zip(["snapshotIndex", "snapshot", "log"], saved, new) if a != b and saved != old])

def unsaved(c, state, got): # Returns a fault unless the call saved its final state while it held the lock.
    saves = each_save(got)
    if not saves:
        if "saves" not in run(c, "persist", server()): # rf.persist is still empty, so its calls leave no trace.
            return None
        return text("The change should be saved at once, but rf.persist hasn't run", "这个改动应当立即保存，但 rf.persist 没有运行")
    if any([save["locked"] == "false" for save in saves]):
        return text("rf.persist should run while rf.mu is locked, but it runs without the lock", "rf.persist 应在持有 rf.mu 时运行，实际运行时却没有持有锁")
    late = first_of([name for name in PERSISTENT if saves[-1]["rf." + name] != got["rf." + name]] + [half_done(state, save, got) for save in saves])
    return late and text("rf.persist should come after all changes, but rf.%s changes after it", "rf.persist 应在所有改动之后调用，但 rf.%s 在它之后又变了", late)

def judge(c, method, state, got, returns = [], sets = {}, timer = None, asks = None, saves = False, also = None):
    """Returns the first fault in a trial's answer, or None. The notes below explain the parameters."""
    fault = unfinished(method, got) or misuses_lock(method, got)
    for i, want in enumerate(returns):
        if not fault and want != None and got["result%d" % i] != encoded(want):
            found = ", ".join([got["result%d" % k] for k in range(len(returns))])
            wanted = ", ".join([got["result%d" % k] if w == None else encoded(w) for k, w in enumerate(returns)])
            fault = text("%s should return %s, but it returns %s", "%s 应返回 %s，实际返回 %s", method_name(method), wanted, found)
    return (fault or also and also(got) or wrong_state(state, sets, got) or wrong_timer(timer, state, got) or
            wrong_requests(asks, got) or saves and unsaved(c, state, got) or None)

def fault_of(c, method, state, args = [], more = {}, **wants): # Runs and judges a trial. A missing method is no fault.
    got = run(c, method, state, args, more)
    return None if "missing" in got else judge(c, method, state, got, **wants)

# The function `judge` takes these expectations:
#   returns  the method's results, where None allows any value
#   sets     the new values of Raft fields, where None allows any value. Other fields must not change.
#   timer    whether the election timer must restart, or None to allow both
#   asks     the servers that must get an RPC, or None to allow any
#   saves    whether the state must be saved
#   also     an additional check, which gets the answer and returns a fault or None
