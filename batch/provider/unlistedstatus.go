package provider

import "errors"

// ErrUnlistedStatus ends an apply at once, because each further call would leave one more effect to a person.
var ErrUnlistedStatus = errors.New("the provider keeps answering with an unlisted status")
