package provider

import "reprise.dev/reprise/batch/base/secret"

// Deprecated: use [secret.Ref].
type Secret = secret.Ref
