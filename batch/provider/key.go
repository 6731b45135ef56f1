package provider

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/provider/sentkey"
)

// digestLength fits the strictest known form of a key: Pix takes 26 to 35 letters and digits.
const digestLength = 32

// SentKey returns an effect's key as the provider gets it, in headers, programs and look-ups. Providers remember
// digests, so their form never changes.
func (c Config) SentKey(key string) string {
	if !c.KeyDigest {
		return key
	}
	sum := sha256.Sum256([]byte(key))
	return hex.EncodeToString(sum[:digestLength/2])
}

// sentKeyIn prefers the key that is stored with a request, because a retry must repeat it whatever the file says now.
func (c Config) sentKeyIn(key string, requestContext json.RawMessage) string {
	return cmp.Or(sentkey.In(requestContext), c.SentKey(key))
}

// StoresKeys reports whether the sender has to choose each key, and to store it with its request.
func (c Config) StoresKeys() bool { return c.Step != nil && c.Statement == "" }

// checkKey refuses a key that the provider would reject or, worse, cut to that of another effect.
func (c Config) checkKey(sent string) error {
	if !validValue(sent) && c.way() == byHTTP {
		return message.NewError(message.UnfitKey())
	}
	if c.KeyMaxLength > 0 && len(sent) > c.KeyMaxLength {
		return message.NewError(message.LongKey(len(sent), c.KeyMaxLength))
	}
	return nil
}
