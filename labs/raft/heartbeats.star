# This file checks that heartbeats keep a leader in place while nothing fails. Badly tuned timeouts cause an occasional
# election, which should cost no points. So the check watches many leaders, and passes if one lasts. It fails only if
# heartbeats are missing, or come after the election timeout so often that no leader lasts.

load("aim.star", "lost")

TRIES = 60 # the number of leaders to watch
LONG_SILENCE = 250 * ms # longer than the usual time between two heartbeats
TENURE = 2 * s # how long a leader must last: longer than the usual election timeouts

def watch_leader(c, leader):
    """Returns None if the leader stays leader for TENURE. Otherwise, it returns a text that describes what happened."""
    term, began = c.term(leader), c.now
    rpcs, last_rpc, last_seen = c.rpcs(leader), c.now, c.now

    # Watch until the leader sends an RPC after TENURE, so that a long election timeout can't hide missing heartbeats.
    for _ in range((TENURE + 5 * s) // (10 * ms)):
        c.sleep(10 * ms)
        if c.leader() != leader or c.term(leader) != term:
            if last_rpc == began and last_seen - began > LONG_SILENCE:
                return text("server %d led term %d, and sent no heartbeat for %d ms. Then it lost its place", "服务器 %d 是任期 %d 的领导者，却有 %d 毫秒没有发送心跳。随后它失去了这个位置", leader, term, (last_seen - began) // ms)
            return text("server %d led term %d, but lost its place within %d ms", "服务器 %d 是任期 %d 的领导者，却在 %d 毫秒内失去了这个位置", leader, term, (c.now - began) // ms)
        last_seen = c.now
        if c.rpcs(leader) > rpcs:
            rpcs, last_rpc = c.rpcs(leader), c.now
        if last_rpc - began >= TENURE:
            break
    return None

def demand_lasting_leader(c, next_leader, message):
    """Fails with the message unless one of TRIES leaders lasts. The function next_leader picks each leader to watch."""
    last_term = None
    for _ in range(TRIES):
        last_term = watch_leader(c, next_leader())
        if last_term == None:
            return
    c.fail(
        "Leader Stability",
        message,
        expected = text("in each of its terms, a leader sends heartbeats to all followers again and again, sooner than any election timeout ends (§5.2)", "领导者在它的每个任期里都不断向所有跟随者发送心跳，间隔短于任何选举超时（§5.2）"),
        found = last_term,
    )

def heartbeats_keep_leader(c):
    """Checks that some leader lasts while nothing fails, and then checks the same for a reelected leader."""
    has_led = {}

    def any_leader():
        leader = c.wait_leader(within = 20 * s)
        has_led[leader] = True
        return leader

    def returning_leader():
        # Each new leader is replaced, so sooner or later a server must win for the second time.
        leader = c.wait_leader(within = 20 * s)
        while leader not in has_led:
            has_led[leader] = True
            leader = replace_leader(c, leader)
        return leader

    demand_lasting_leader(c, any_leader, text(
        "no leader stays in office: %d times in a row, the leader was replaced or stepped down, although nothing failed",
        "领导者总是保不住位置：没有发生故障，领导者却接连 %d 次被取代或退位",
        TRIES,
    ))
    replace_leader(c, any_leader())
    demand_lasting_leader(c, returning_leader, text(
        "a server that is elected again doesn't stay leader: %d times, it was replaced or stepped down, although nothing failed during its term",
        "再次当选的服务器保不住领导者的位置：它有 %d 次被取代或退位，而任期内并没有发生故障",
        TRIES,
    ))

def replace_leader(c, old):
    """Drops the old leader's outgoing messages until another server leads, and returns the new leader."""
    c.network(lost, source = old) # Unlike c.isolate, this leaves no RPC blocked for seconds.
    new = c.wait_leader(among = [i for i in range(c.servers) if i != old], within = 20 * s)
    c.network(reliable)
    return new
