# The scripts of the exams and the clinic. Each one sends the requests that put one rule of Raft to the test, and its
# title states that rule. The part "rules_NAME" belongs to the exam whose first part is NAME. The clinic runs all parts.
#
# An answer may have any design, so the scripts follow these principles:
#
#   - The answer's own servers produce the requests, and a script only chooses when they arrive. So the answer may
#     rename or add fields. Only the two scripts in changes.go change a message.
#   - A script judges only replies and timers, by their effects: terms, elections and applied commands. The grader's
#     observer also reads each reply, and reports a wrong step such as "old-request".
#   - If a design never gets into a script's situation, the script ends without a failure.

lab(
    name = "raft-exams",
    parts = ["rules_election.star", "rules_agreement.star", "rules_persistence.star", "rules_compaction.star"],
    only_harm = True,
)
