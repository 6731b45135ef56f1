package cmd

import (
	"net/http"
	"os"
	"path/filepath"
	"testing"
)

func TestRepairFile_ErrorsGiveTheWholeCure(t *testing.T) {
	t.Parallel()
	for name, stumble := range map[string]struct {
		edits []string
		code  int
		cure  string
	}{
		"two statements": {
			[]string{"@refund_receipt where id = @id", "@refund_receipt where id = @id; update credits set cents = 0"},
			exitUsage, "with first as (insert …) update …",
		},
		"skipped step": {
			[]string{"select id,", "select id > 1 as is_owed, id,", `name = "refund"`, "name = 'refund'\nwhen = 'is_owed'"},
			exitPartial, "write coalesce(@refund_receipt, …) in a statement",
		},
		"later argument of coalesce": {
			[]string{"select id,", "select refund_id as old, id,", "= @refund_receipt", "= coalesce(@refund_receipt, @old)"},
			exitPartial, "write coalesce(@old)",
		},
		"host of a row":  {[]string{"URL/refund", "@url"}, exitUsage, `write url = "recipient:COLUMN"`},
		"host in an URL": {[]string{"URL/refund", "https://@host/hook"}, exitUsage, `write url = "recipient:COLUMN"`},
		"NUL": {
			[]string{
				`"select id,`, `'''select case id when 5 then '["\u0000"]' else '["\\u0000"]' end::json as extra, id,`,
				`order by id"`, `order by id'''`,
			},
			exitUsage, `row "5" has a NUL character (\u0000) in the JSON of column extra`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newCouponShop(t, stumble.edits...)
			s.prints(stumble.cure, stumble.code, s.args()...)
		})
	}
}

func TestRepairFile_RunsACommandInTheFolderOfTheFile(t *testing.T) {
	s := newCouponShop(t, `url = "URL/mail"`, `command = ["touch", "here"]`)
	s.prints("does not answer an empty batch", exitUsage, s.args()...)
	if _, err := os.Stat(filepath.Join(filepath.Dir(s.path), "here")); err != nil {
		t.Error(err)
	}
}

func TestRepairFile_SaysThatAListOfAnswersWasPassedOver(t *testing.T) {
	s := newCouponShop(t, "refused_statuses = [422]", `not_sent_answers = ["id=re_1"]`)
	s.answer("1:10", http.StatusForbidden)
	s.prints("those lists judge only answers with a 2xx status", exitPartial, s.args("--yes")...)
}
