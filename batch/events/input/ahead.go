package input

import (
	"os"

	"reprise.dev/reprise/schema/bilingual"
)

// reopen opens the file once more; nil for a pipe.
func (s *Source) reopen() (*Source, error) {
	if !s.regular {
		return nil, nil
	}
	file, err := os.Open(s.Name)
	if err != nil {
		return nil, err
	}
	again := &Source{Name: s.Name, encoding: s.encoding, unhashed: true, closers: []func() error{file.Close}}
	if err := again.begin(s.Stored.ctx, file, file); err != nil {
		return nil, err
	}
	return again, nil
}

// Ahead opens the file once more in the same shape, to learn what only all of it tells. It returns nil for a pipe.
func (s *Source) Ahead() (*Source, error) {
	ahead, err := s.reopen()
	if ahead == nil {
		return nil, err
	}
	ahead.IsProviderList = s.IsProviderList
	if s.Values != nil {
		ahead.Values = &Values{Source: ahead, List: s.Values.List}
	}
	if t := s.Table; t != nil {
		if ahead.Table, err = ahead.AsTable(t.given, t.isRow); err != nil {
			_ = ahead.Close()
			return nil, err
		}
		ahead.Table.Names = t.Names
	}
	return ahead, nil
}

// Assumed lists what the reader concluded about the file, for a person to check.
func (s *Source) Assumed() (list []error) {
	if s.Table != nil && s.Table.titled > 0 {
		list = append(list, bilingual.Errorf(
			"the header of %s is line %d; what is above it was skipped",
			"o cabeçalho de %s é a linha %d; o que vem acima foi pulado", s.Name, s.Table.titled))
	}
	for i := 0; s.Table != nil && i < len(s.Table.totals.skipped); i++ {
		list = append(list, bilingual.Errorf(
			"line %d of %s was skipped as a row of totals, or a footer",
			"a linha %d de %s foi pulada, por ser uma linha de totais, ou um rodapé", s.Table.totals.skipped[i], s.Name))
	}
	return list
}
