package lms

import "regexp"

// unmarkedComment matches the feedback that older versions of raftlab wrote into Moodle worksheets. That feedback
// lacks today's marker (commentStart), so it is recognized by the points on its second line. The pattern must keep the
// old wording even if today's feedback is reworded.
var unmarkedComment = regexp.MustCompile(`^<pre>[^<]*<br ?/?>[\d.]+ (of [\d.]+ points|分（满分).*</pre>$`)
