part("one", title = "A part", points = 100)

def leader(c):
    """A leader is elected."""
    c.wait_leader()

test(leader, title = "a leader", servers = 3, seeds = 1)
