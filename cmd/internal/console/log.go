package console

import (
	"context"
	"io"
	"log/slog"

	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema"
)

// NewLogger writes one line for each record, and makes values printable, because they may come from events.
func NewLogger(w io.Writer, level slog.Level) *slog.Logger {
	return slog.New(printableHandler{slog.NewTextHandler(w, &slog.HandlerOptions{
		Level: level,
		ReplaceAttr: func(_ []string, a slog.Attr) slog.Attr {
			switch v := a.Value.Any().(type) {
			case error:
				a.Value = slog.StringValue(text.CleanLine(schema.Explain(v).Error()))
			case string:
				a.Value = slog.StringValue(text.CleanLine(v))
			}
			return a
		},
	})})
}

type printableHandler struct{ slog.Handler }

func (h printableHandler) Handle(ctx context.Context, r slog.Record) error {
	r.Message = text.CleanLine(r.Message)
	return h.Handler.Handle(ctx, r)
}

func (h printableHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return printableHandler{h.Handler.WithAttrs(attrs)}
}

func (h printableHandler) WithGroup(name string) slog.Handler {
	return printableHandler{h.Handler.WithGroup(name)}
}
