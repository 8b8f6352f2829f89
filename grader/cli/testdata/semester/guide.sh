# Writes the course for docs/instructors/deadlines.md. Each part of the lab elects a leader in a larger
# cluster, and a student who has finished n parts supports only the first n sizes.
set -eu
server=$(dirname "$0")/server
printf 'time_zone = "America/New_York"\nlate = {per_day = 20, free_days = 2}\n' >semester.toml
printf 'name\nAda\nBob\n' >roster.csv
mkdir -p lab3/tests lab3/week1 lab3/week2
cd lab3
echo 'lab(name = "raft", title = "Raft", parts = ["1.star", "2.star", "3.star", "4.star"])' >tests/lab.star
n=0
for part in election agreement persistence compaction; do
	n=$((n + 1))
	cat >tests/$n.star <<END
part("$part", title = "A part", points = 25)
def leader(c):
    """A leader is elected."""
    c.wait_leader()
test(leader, title = "a leader", servers = $((n + 2)), seeds = 1)
END
done
for n in 1 2; do
	echo 'Identifier,Full name,Status,Grade,Maximum Grade,Last modified (submission)' >week$n/worksheet.csv
done

# submit WEEK NAME NUMBER TIME [LATENESS]
submit() {
	dir="$2_$3_assignsubmission_file"
	cp -R "$server" "$dir"
	sed "s/r.lead = votes/r.lead = len(peers) <= $(($1 + 2)) \&\& votes/" "$server/raft/raft.go" >"$dir/raft/raft.go"
	zip -qrm "week$1/submissions.zip" "$dir"
	echo "Participant $3,$2,Submitted for grading${5:+ - $5 late},,100,$4" >>"week$1/worksheet.csv"
}
submit 1 Ada 501 '1 October 2026 9:40 PM'
submit 1 Bob 502 '3 October 2026 10:00 AM' '1 day 10 hours'
submit 2 Ada 501 '15 October 2026 8:00 PM'
submit 2 Bob 502 '16 October 2026 9:00 AM' '9 hours'
