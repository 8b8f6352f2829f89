# Writes the files for docs/instructors/semester.md. To save time, a lab with two short tests stands in for all three.
set -eu
here=$(dirname "$0")
cp -R "$here/lab" lab
sed -e 's/"raft"/"lab"/' -e '/^edition/d' lab3.toml >short.toml
mv short.toml lab3.toml
sed 's/2026-10-01/2026-10-29/' lab3.toml >lab4.toml
sed 's/2026-10-01/2026-11-26/' lab3.toml >lab5.toml
for n in 3 4 5; do
	echo 'Identifier,Full name,Email address,Status,Grade,Maximum Grade,Last modified (submission)' >lab$n.csv
done

# submit LAB NAME LOGIN NUMBER TIME
submit() {
	dir="$2_$4_assignsubmission_file"
	cp -R "$here/server" "$dir"
	zip -qrm "lab$1.zip" "$dir"
	echo "Participant $4,$2,$3@example.org,Submitted for grading,,100,$5" >>"lab$1.csv"
}
submit 3 Ada ada 301 '1 October 2026 9:40 PM'
submit 3 Bob bob 302 '3 October 2026 10:00 AM'
submit 4 Ada ada 401 '29 October 2026 8:00 PM'
submit 4 Bob bob 402 '31 October 2026 9:00 AM'
submit 5 Ada ada 501 '27 November 2026 3:00 PM'
submit 5 Bob bob 502 '27 November 2026 11:00 PM'
