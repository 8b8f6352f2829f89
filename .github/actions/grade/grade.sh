#!/usr/bin/env bash
# The grading step of the GitHub action. action.yml passes all inputs as environment variables.
set -eu

args=(--lang "$LANG_OF_REPORT" --color never --format classroom --format summary --format "annotations=$RUNNER_TEMP/annotations")
if [ -n "$HINTS" ]; then
	args+=(--hints "$HINTS")
fi
if [ "$SEEDS" != 0 ]; then
	args+=(--seeds "$SEEDS")
fi
# Look for a course file on each run, because it may be added after the workflow is set up.
for file in "$DIRECTORY/grade.toml" grade.toml; do
	if [ -z "$COURSE" ] && [ -f "$file" ]; then
		COURSE=$file
	fi
done
if [ -n "$COURSE" ]; then
	args+=(--course "$COURSE")
fi
if [ -n "$LAB" ]; then
	args+=(--lab "$LAB")
fi
if [ -n "$JUNIT" ]; then
	args+=(--format "junit=$JUNIT")
fi

read -r -a parts <<<"$PARTS"
# Prefix a bare name with ./ so that a folder such as "election" is not mistaken for a part of the lab.
case $DIRECTORY in
/* | ./* | ../* | . | ..) ;;
*) DIRECTORY=./$DIRECTORY ;;
esac

# A template for students may have no code yet.
if [ -d "$DIRECTORY" ] && [ -z "$(find "$DIRECTORY" -name '*.go' -print -quit)" ]; then
	echo "::notice::There are no Go files yet, so there is nothing to grade."
	echo "exit-code=0" >>"$GITHUB_OUTPUT"
	exit 0
fi

# The report contains the submission's output, which could imitate workflow commands such as ::error::. stop-commands
# makes the runner ignore all commands until the random token is printed again.
rm -f "$RUNNER_TEMP/annotations"
token=$(od -An -N16 -tx1 /dev/urandom | tr -d ' \n')
echo "::stop-commands::$token"
code=0
"$GRADE" ${parts[@]+"${parts[@]}"} "${args[@]}" -- "$DIRECTORY" || code=$?
echo "::$token::"

if [ -f "$RUNNER_TEMP/annotations" ]; then
	cat "$RUNNER_TEMP/annotations"
fi
echo "exit-code=$code" >>"$GITHUB_OUTPUT"
if [ "$FAIL_ON_ERROR" = false ] && { [ $code -eq 1 ] || [ $code -eq 3 ]; }; then
	exit 0
fi
exit $code
