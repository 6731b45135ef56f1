package receipt

import (
	"strings"

	"reprise.dev/reprise/schema/lazy"
)

// SendGridColumn is the name under which SendGrid's API lists the id of a message.
const SendGridColumn = "msg_id"

var (
	messageIDName = lazy.Regexp(`(?i)(msg|message)[ _-]?id$`)
	// sendGridID has the names of SendGrid's servers after its first dot, or the 22 characters of an X-Message-ID
	// before it. Other providers have dots in their ids too, and those must stay whole.
	sendGridID = lazy.Regexp(`^([\w-]+\.(filter|stfilter|recvd)|[\w-]{22}\.)[\w.-]*$`)
)

// AsAnswered returns the id in a list's column as the provider has answered it to the request. SendGrid answers with an
// X-Message-ID, and appends to it in its lists.
func AsAnswered(column, id string) string {
	answered, _, hasDot := strings.Cut(id, ".")
	if hasDot && messageIDName().MatchString(column) && sendGridID().MatchString(id) {
		return answered
	}
	return id
}
