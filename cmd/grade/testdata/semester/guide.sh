# Writes the files for docs/instructors/deadlines.md. Each part of the lab elects a leader in a larger
# cluster, and a student who has finished n parts supports only the first n sizes.
set -eu
server=$(dirname "$0")/server
mkdir lab
echo 'lab(name = "raft", title = "Raft", parts = ["1.star", "2.star", "3.star", "4.star"])' >lab/lab.star
n=0
for part in election agreement persistence compaction; do
	n=$((n + 1))
	cat >lab/$n.star <<END
part("$part", title = "A part", points = 25)
def leader(c):
    """A leader is elected."""
    c.wait_leader()
test(leader, title = "a leader", servers = $((n + 2)), seeds = 1)
END
	echo 'Identifier,Full name,Status,Grade,Maximum Grade,Last modified (submission)' >week$n.csv
done

# submit WEEK NAME NUMBER TIME [STATUS]
submit() {
	dir="$2_$3_assignsubmission_file"
	cp -R "$server" "$dir"
	sed "s/r.lead = votes/r.lead = len(peers) <= $(($1 + 2)) \&\& votes/" "$server/raft/raft.go" >"$dir/raft/raft.go"
	zip -qrm "week$1.zip" "$dir"
	echo "Participant $3,$2,Submitted for grading${5-},,100,$4" >>"week$1.csv"
}
submit 1 Ada 501 '1 October 2026 9:40 PM'
submit 1 Bob 502 '3 October 2026 10:00 AM'
submit 2 Ada 501 '15 October 2026 8:00 PM'
submit 2 Bob 502 '16 October 2026 9:00 AM'
submit 3 Ada 501 '2 November 2026 3:00 PM' ' - Extension granted until: 3 November 2026 11:59 PM'
submit 3 Bob 502 '29 October 2026 11:00 PM'
submit 4 Ada 501 '12 November 2026 6:00 PM'
submit 4 Bob 502 '12 November 2026 11:30 PM'
