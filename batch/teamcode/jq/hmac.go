package jq

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"

	"reprise.dev/reprise/schema/bilingual"
)

// hmacSHA256 signs its input with a key. Its errors show no value, because the key is a secret.
func hmacSHA256(input any, args []any) any {
	text, isText := input.(string)
	key, hasKey := args[0].(string)
	if !isText || !hasKey || key == "" {
		return bilingual.New("hmac_sha256 needs a text and a key that is a text, as in: tojson | hmac_sha256(recipient.secret)",
			"hmac_sha256 precisa de um texto e de uma chave que seja um texto, como em: tojson | hmac_sha256(recipient.secret)")
	}
	signer := hmac.New(sha256.New, []byte(key))
	signer.Write([]byte(text))
	switch {
	case len(args) == 1 || args[1] == "hex":
		return hex.EncodeToString(signer.Sum(nil))
	case args[1] == "base64":
		return base64.StdEncoding.EncodeToString(signer.Sum(nil))
	}
	return bilingual.New(`hmac_sha256 writes "hex" or "base64"`, `hmac_sha256 escreve "hex" ou "base64"`)
}
