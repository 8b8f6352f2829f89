package lms

import "regexp"

// unmarkedComment matches the Moodle feedback comments of older releases, which didn't begin with commentStart. It
// recognizes them by the points on their second line. The pattern must keep the old wording even if today's feedback
// is reworded.
var unmarkedComment = regexp.MustCompile(`^<pre>[^<]*<br ?/?>[\d.]+ (of [\d.]+ points|分（满分).*</pre>$`)
