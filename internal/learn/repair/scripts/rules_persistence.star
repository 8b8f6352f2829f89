# The rules that applier, persist and restore must follow.

load("scenes.star", "HEARTBEATS", "boot", "deliver", "everyone", "first_command", "go_on_without", "hide", "leads", "propose", "two_candidates")

part("rules_persistence", title = text("The exam's rules", "测验的规则"), points = 1, uses = ["log", "disk"])

def slow_service(c):
    if not first_command(c):
        return
    c.pause_apply(0)
    for _ in range(5):
        last = c.commit(servers = 2)
    c.sleep(2 * s)

    # No new commit wakes the applier.
    c.resume_apply(0)
    c.wait_applied(last, servers = c.servers, within = 20 * s, property = "Recovery")

test(slow_service, title = text("the applier waits for the service without the lock, and then catches up", "applier 等待服务时不持有锁，之后会补上进度"), preempt = 1)

def many_commands(c):
    if not first_command(c):
        return
    for _ in range(5):
        last = max([propose(c, 0) for _ in range(10)])
        c.wait_applied(last, servers = c.servers, within = 20 * s)

test(many_commands, title = text("the service gets each committed command once, and in order", "服务按顺序收到每条已提交的命令，且只收到一次"), preempt = 4)

def saved_vote(c):
    if not two_candidates(c):
        return
    first, second = c.shuffle([0, 1])
    deliver(c, first, 2, "call", newest = True)
    deliver(c, 2, first, "reply")
    boot(c, 2)
    deliver(c, second, 2, "call", newest = True)
    deliver(c, 2, second, "reply")

test(saved_vote, title = text("a server keeps its term and its vote after a crash", "崩溃之后，服务器仍保有它的任期和选票"), seeds = 4)

def saved_log(c):
    if not first_command(c):
        return
    hide(c, 2)
    c.commit(servers = 2)
    c.crash(0)
    boot(c, 1)
    go_on_without(c, 0)

test(saved_log, title = text("a server keeps its log after a crash", "崩溃之后，服务器仍保有它的日志"), seeds = 1)

def restarted_leader(c):
    if not first_command(c):
        return
    hide(c, everyone(c))
    index = propose(c, 0)
    boot(c, 0)
    c.expect(not leads(c, 0), "Election Safety", text("S0 still leads after a restart", "S0 重启之后仍是领导者"), server = 0)
    c.not_applied(index, during = HEARTBEATS, why = text("only S0 has it", "只有 S0 有这个条目"))
    c.calm()
    c.commit(servers = c.servers, within = 20 * s)

test(restarted_leader, title = text("a server restarts as a follower, and applies only committed entries", "服务器以跟随者的身份重启，并且只应用已提交的条目"), seeds = 1)
