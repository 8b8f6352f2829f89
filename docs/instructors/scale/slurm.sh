#!/bin/sh
# Slurm: an array of tasks grades one share each, and a last job combines them. Run this in
# the folder with grade.toml, submissions/ and tables, such as roster.csv. All nodes must be
# able to read it:
#
#	sh slurm.sh 16
#
# Every table in that folder is read, and enrolls the people in it, so keep no others there.
#
# Go and grade must be in PATH on all nodes. If a task is lost, run this again. Nothing is
# graded twice. grade.toml must name the lab, as in lab = "raft".
# Keep the folder shards/ between runs, because it has the earlier attempts.
# This script grades a single lab. For a semester, prefer a course folder (../semester.md) and --queue.
#SBATCH --job-name=grade
#SBATCH --cpus-per-task=2
#SBATCH --mem=5G
#SBATCH --time=04:00:00
#SBATCH --output=grade-%A_%a.log
set -eu

if [ -z "${SLURM_JOB_ID:-}" ]; then # on the login node
	tasks=${1:?expected the number of tasks: sh slurm.sh 16}
	job=$(sbatch --parsable --array="1-$tasks" "$0")
	# Merge after failed tasks too. A task also fails if one of its submissions is "not graded".
	sbatch --dependency="afterany:${job%%;*}" --cpus-per-task=1 --output=grade-merge-%j.log "$0" merge
elif [ "${1:-}" = merge ]; then
	grade batch merge --out results --course grade.toml shards/*
else
	# Shares start at 1, but the array may start anywhere.
	share=$((SLURM_ARRAY_TASK_ID - SLURM_ARRAY_TASK_MIN + 1))
	mkdir -p shards
	# Pass every table in this folder, except for Excel's lock files.
	set -- submissions/
	for file in ./[!~]*.*; do
		case $file in *.[cC][sS][vV] | *.[tT][sS][vV] | *.[xX][lL][sS] | *.[xX][lL][sS][xX] | *.ods) set -- "$@" "$file" ;; esac
	done
	# Don't share Go's build cache between nodes over the network.
	grade batch "$@" --course grade.toml --shard "$share/$SLURM_ARRAY_TASK_COUNT" --out "shards/$share" \
		--workers "${SLURM_CPUS_PER_TASK:-1}" --cache "${TMPDIR:-/tmp}/grade-cache-$(id -u)"
fi
