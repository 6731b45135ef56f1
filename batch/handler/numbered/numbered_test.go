package numbered

import "testing"

func TestIn_ReplacesWholeNames(t *testing.T) {
	t.Parallel()
	got := Parameters{"key": 2, "keys": 1}.In(`select @key where @keys::text[] @> array[@key]`)
	if want := `select $2 where $1::text[] @> array[$2]`; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestIn_UnknownName(t *testing.T) {
	t.Parallel()
	defer func() {
		if recover() == nil {
			t.Error("got a statement for a misspelt name, want a panic")
		}
	}()
	Parameters{"key": 1}.In(`select @kye`)
}
