# This part's only test is snapshot in rsm.star. It can't be graded in the part "snapshots", because that part also
# exists in the course years without a package rsm.
part("rsm_snapshots", title = text("The state machine, with snapshots", "复制状态机，含快照"), points = 2.5, uses = ["log", "disk", "snapshots"],
    also = ["4C 6.5840-2025 6.5840-2026"], requires = ["MakeRSM"])
