# The rules that RequestVote must follow. S2 is the voter. The servers have no log and no disk yet.

load("scenes.star", "GAP", "MOMENT", "boot", "deliver", "everyone", "expect_election_despite", "fail_for_election", "hide",
     "leader_and_rival", "leads", "two_candidates")

part("rules_election", title = text("The exam's rules", "测验的规则"), points = 1, uses = [])

def held_requests(c, terms):
    """Holds back the requests of S0 for the terms 1 to `terms`, and starts S2. Reports whether S0 has sent them."""
    c.postpone([1, 2])
    hide(c, everyone(c))
    reached = c.wait_until(lambda: c.term(0) >= terms, within = terms * 2 * s)
    boot(c, 2)
    return reached

def one_vote(c):
    if not two_candidates(c):
        return
    for candidate in [0, 1]:
        deliver(c, candidate, 2, "call", newest = True)
    c.repeat(0, 2) # The first candidate keeps its vote.
    for candidate in [0, 1]:
        deliver(c, 2, candidate, "reply")

test(one_vote, title = text("a server votes for one candidate per term", "每个任期里，一台服务器只投票给一个候选人"))

def refused_rival(c):
    if not two_candidates(c):
        return
    term = c.term(0)
    c.crash(1) # Its latest request stays the one of this term.
    deliver(c, 0, 2, "call", newest = True)
    if c.term(2) == term:
        expect_election_despite(c, 1, 2, text("requests for a vote that it has already given to S0", "索要它已投给 S0 的选票的请求"))

test(refused_rival, title = text("a refused request doesn't restart the election timer", "被拒绝的请求不会重置选举计时器"))

def granted_votes(c):
    terms = 30
    if not held_requests(c, terms):
        return
    for term in range(1, terms + 1):
        c.deliver(0, 2, "call")
        c.sleep(MOMENT)
        if c.term(2) < term: # A server may disregard candidates for a while (§6).
            return
        c.sleep(GAP - MOMENT)
        if c.rpcs(2) > 0:
            fail_for_election(c, 2, text("a request for its vote in a new term", "来自更新任期、应当得到选票的请求"))

test(granted_votes, title = text("a granted vote restarts the election timer", "投出选票会重置选举计时器"), seeds = 1)

def old_candidate(c): # The voter has voted for the same candidate in a later term.
    if held_requests(c, 3):
        deliver(c, 0, 2, "call", newest = True)
        deliver(c, 0, 2, "call")

test(old_candidate, title = text("a server refuses requests of older terms", "服务器拒绝旧任期的请求"), seeds = 1)

def old_request(c):
    c.postpone([2])
    hide(c, everyone(c))
    c.wait_until(lambda: c.term(1) > 0)
    c.sleep(MOMENT)
    c.crash(1) # Its only request is of term 1.
    c.wait_until(lambda: c.term(0) >= 5)

    # S2 learns the term from a reply, so its vote is still free.
    boot(c, 2)
    c.wait_until(lambda: c.term(2) > 0, every = 1 * ms)
    c.sleep(2 * ms)
    deliver(c, 2, 0, "call")
    deliver(c, 0, 2, "reply")
    if c.term(2) >= 5:
        expect_election_despite(c, 1, 2, text("requests of an older term", "旧任期的请求"))

test(old_request, title = text("a request of an older term gets no vote, and doesn't restart the timer", "旧任期的请求得不到选票，也不会重置计时器"))

def reply_term(c):
    if not held_requests(c, 10):
        return
    c.wait_until(lambda: c.term(2) > 0, every = 1 * ms)
    c.sleep(2 * ms)
    term = c.term(0)
    deliver(c, 2, 0, "call")
    if not deliver(c, 0, 2, "reply"):
        return
    c.expect(
        c.term(2) >= term,
        "Leader Elected",
        text("S0 is in term %d and has answered the candidate S2, but S2 is still in term %d", "S0 处于任期 %d，并已回复候选人 S2，但 S2 仍处于任期 %d", term, c.term(2)),
        server = 0,
        expected = text("reply.Term is the voter's current term, also in a refusal", "即使拒绝，reply.Term 也是投票者的当前任期"),
        found = text("the candidate doesn't learn the voter's term from the reply", "候选人没有从回复里得知投票者的任期"),
    )

test(reply_term, title = text("a reply carries the voter's term", "回复要带上投票者的任期"), seeds = 1)

def leader_stays(c):
    if not leader_and_rival(c):
        return
    term = c.term(0)
    deliver(c, 1, 0, "call", newest = True)
    c.expect(
        leads(c, 0) or c.term(0) > term,
        "Leader Stability",
        text("S0 leads term %d, but steps down for a candidate of the same term", "S0 是任期 %d 的领导者，却因为同一任期的候选人而退位", term),
        server = 0,
    )

test(leader_stays, title = text("only a higher term makes a leader step down", "只有更高的任期才会让领导者退位"))

def newer_term(c):
    if not leader_and_rival(c):
        return
    term = c.term(0)
    c.wait_until(lambda: c.term(1) > term, every = 1 * ms)
    c.sleep(2 * ms)
    deliver(c, 1, 0, "call", newest = True)
    c.expect(
        c.term(0) == term or not leads(c, 0), # A leader may disregard a candidate (§6).
        "Election Safety",
        text("S0 adopts term %d from a candidate, but stays leader", "S0 从候选人那里得知了任期 %d，却仍是领导者", c.term(0)),
        server = 0,
    )
    deliver(c, 0, 1, "reply", newest = True)

test(newer_term, title = text("a server adopts a higher term as a follower that hasn't voted", "服务器采用更高的任期，并成为尚未投票的跟随者"))

def half_of_the_votes(c):
    c.postpone([2, 3])
    c.no_leader([0, 1], during = 3 * s)

test(half_of_the_votes, title = text("a candidate needs the votes of more than half of the servers", "候选人需要超过半数服务器的选票"), servers = 4, seeds = 1)
