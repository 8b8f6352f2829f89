lab(name = "raft", title = "Raft", parts = ["one.star"])
