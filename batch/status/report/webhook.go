package report

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"unicode/utf8"

	"reprise.dev/reprise/batch/base/secret"
	"reprise.dev/reprise/schema/bilingual"
)

// Webhook configures a URL that accepts letters as JSON by POST.
type Webhook struct {
	URL  secret.Ref `toml:"url"`  // a secret: anybody who knows it can post there
	Kind string     `toml:"kind"` // slack, teams or json
}

// Problems lists invalid settings, each with its key.
func (h Webhook) Problems() (list []error) {
	if h.URL != "" && !h.URL.IsReference() {
		list = append(
			list,
			bilingual.Errorf(
				"webhook.url: write env:NAME, file:PATH or credential:NAME: anybody who knows the URL can post there",
				"webhook.url: escreva env:NOME, file:CAMINHO ou credential:NOME: quem conhece a URL pode escrever lá",
			),
		)
	}
	if h.Kind != "slack" && h.Kind != "teams" && h.Kind != "json" {
		list = append(list, bilingual.Errorf(
			"webhook.kind = %q: slack, teams or json",
			"webhook.kind = %q: slack, teams ou json",
			h.Kind,
		))
	}
	return list
}

// Maximum number of characters in one block of a chat.
const (
	mostTitle = 150
	mostBrief = 2900
)

// unmoved follows no redirect: a POST would arrive as a GET without the report, and be answered with success.
var unmoved = &http.Client{
	CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
}

// Send implements [Target].
func (h Webhook) Send(ctx context.Context, l Letter) error {
	address, err := h.URL.Read()
	if err != nil {
		return bilingual.Errorf("report to the webhook: URL: %w", "relatório para o webhook: URL: %w", err)
	}
	body, err := h.body(l)
	if err != nil {
		return bilingual.Errorf("report to the webhook: %w", "relatório para o webhook: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, address, bytes.NewReader(body))
	if err != nil {
		return bilingual.Errorf("report to the webhook: %w", "relatório para o webhook: %w", quiet(err))
	}
	request.Header.Set("Content-Type", "application/json")
	answer, err := unmoved.Do(request)
	if err != nil {
		return bilingual.Errorf("report to the webhook: %w", "relatório para o webhook: %w", quiet(err))
	}
	defer answer.Body.Close()
	said, _ := io.ReadAll(io.LimitReader(answer.Body, 200)) // explains the status
	if to, err := answer.Location(); err == nil && answer.StatusCode/100 == 3 {
		return bilingual.Errorf(
			"report to the webhook: it redirects to %s: name the URL that takes the report",
			"relatório para o webhook: ele redireciona para %s: indique a URL que recebe o relatório",
			to.Host,
		)
	}
	if answer.StatusCode/100 != 2 {
		return bilingual.Errorf(
			"report to the webhook: it answered %d: %s",
			"relatório para o webhook: ele respondeu %d: %s",
			answer.StatusCode,
			strings.TrimSpace(string(said)),
		)
	}
	return nil
}

type object = map[string]any

// body returns the documented format of the kind of webhook. Texts go into fields where neither chat interprets links
// or markup.
func (h Webhook) body(l Letter) ([]byte, error) {
	title, brief := cut(l.Subject, mostTitle), cut(l.Brief, mostBrief)
	switch h.Kind {
	case "slack":
		return json.Marshal(object{
			"text": strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;").Replace(title), // for notifications
			"blocks": []object{
				{"type": "header", "text": object{"type": "plain_text", "text": title, "emoji": false}},
				{"type": "rich_text", "elements": []object{
					{"type": "rich_text_preformatted", "elements": []object{{"type": "text", "text": brief}}},
				}},
			},
		})
	case "teams":
		run := func(text string, more object) object {
			more["type"], more["text"] = "TextRun", text
			return object{"type": "RichTextBlock", "inlines": []object{more}}
		}
		return json.Marshal(object{"type": "message", "attachments": []object{{
			"contentType": "application/vnd.microsoft.card.adaptive", "contentUrl": nil,
			"content": object{
				"$schema": "http://adaptivecards.io/schemas/adaptive-card.json", "type": "AdaptiveCard",
				"version": "1.4",
				"body": []object{
					run(title, object{"weight": "Bolder", "size": "Medium"}),
					run(brief, object{"fontType": "Monospace"}),
				},
			},
		}}})
	}
	return l.JSON, nil
}

// cut limits a text to that many characters.
func cut(text string, most int) string {
	if utf8.RuneCountInString(text) <= most {
		return text
	}
	return string([]rune(text)[:most-1]) + "…"
}
