package match

import "reprise.dev/reprise/schema/bilingual"

// SeveralKindsError is the refusal of a list that fits the effects of more than one kind. A caller may offer the kinds,
// and run again with one of them in [Options.Kind].
type SeveralKindsError struct {
	Kinds []string
	// refusal is the error in words.
	refusal error
}

func (e *SeveralKindsError) Error() string { return e.refusal.Error() }

func (e *SeveralKindsError) Unwrap() error { return e.refusal }

// errSeveralKinds takes two kinds or more.
func errSeveralKinds(kinds ...string) error {
	return &SeveralKindsError{Kinds: kinds, refusal: refuse(
		"the list fits the effects of %s and those of %s; say which it has, with --kind",
		"a lista serve aos efeitos de %s e aos de %s; diga quais ela tem, com --kind", kinds[0], kinds[1])}
}

// warnOfUnprovenKind returns a warning if nothing but a person's word tells the list from that of another kind.
func (r *reading) warnOfUnprovenKind() error {
	if r.options.Kind == "" {
		return nil
	}
	for _, message := range r.Messages {
		if rival := r.RivalKind(message); rival != "" {
			return bilingual.Errorf(
				"only --kind says that this list has %s; its lines fit %s as well. With the wrong kind, effects that never arrived are confirmed",
				"só --kind diz que esta lista tem %s; as linhas também servem a %s. Com o tipo errado, efeitos que nunca chegaram são confirmados",
				r.kind, rival)
		}
	}
	return nil
}
