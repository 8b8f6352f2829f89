#!/bin/sh
# This script stands in for GOROOT/bin/go, and holds a grading at a gate until the test has seen it there.
# The file closed/NAME closes a gate, and the file pass-FOLDER opens it for the grading with that temporary folder.
# The link "real" leads to the real GOROOT.
root=${0%/bin/go}
grading=
case $TMPDIR in */raftlab-batch-*)
	grading=raftlab-batch-${TMPDIR##*/raftlab-batch-}
	grading=${grading%%/*}
esac

gate() {
	while [ -e "$root/closed/$1" ] && [ ! -e "$root/pass-$grading" ]; do sleep 0.05; done
}

case $1 in
env)
	[ -z "$grading" ] && gate prepare
	[ -n "$grading" ] && [ -e "$root/linked" ] && gate vet # after the tests, a grading looks for Go again
	echo "{\"GOVERSION\": \"$("$root/real/bin/go" env GOVERSION)\", \"GOROOT\": \"$root\"}"
	;;
build)
	shift
	[ -n "$grading" ] && set -- "-toolexec=$0 gated-tool $grading" "$@"
	exec "$root/real/bin/go" build "$@"
	;;
gated-tool) # called through -toolexec
	grading=$2
	shift 2
	case " $* " in *" -o "*)
		gate "${1##*/}"
		[ "${1##*/}" = link ] && : >"$root/linked"
	esac
	exec "$@"
	;;
*) exec "$root/real/bin/go" "$@" ;;
esac
