package handler

import (
	"bytes"
	"encoding/json"
	"strconv"
	"time"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/teamcode/jq"
)

// AppendEvent appends an event in the format of a program, as one line of JSON without a line end.
func AppendEvent(line []byte, e replay.Event) ([]byte, error) {
	line = append(line, `{"position":`...)
	line = strconv.AppendInt(line, e.Position, 10)
	line = appendText(line, `,"id":`, e.ID)
	line = appendText(line, `,"type":`, e.Type)
	line = appendText(line, `,"key":`, e.OrderID)
	line = append(line, `,"version":`...)
	line = strconv.AppendInt(line, e.Version, 10)
	line = append(line, `,"time":"`...)
	line = e.OccurredAt.UTC().AppendFormat(line, time.RFC3339Nano)
	line = append(line, '"')
	if e.Before != nil {
		line = append(append(line, `,"before":`...), e.Before...)
	}
	var err error
	if e.Metadata != nil {
		if line, err = appendJSON(line, `,"metadata":`, e.Metadata); err != nil {
			return nil, err
		}
	}
	if line, err = appendJSON(line, `,"payload":`, e.Payload); err != nil {
		return nil, err
	}
	return append(line, '}'), nil
}

func appendJSON(line []byte, name string, v []byte) ([]byte, error) {
	line = append(line, name...)
	if bytes.IndexByte(v, '\n') < 0 {
		return append(line, v...), nil
	}
	compact := bytes.NewBuffer(line)
	err := json.Compact(compact, v)
	return compact.Bytes(), err
}

func appendText(line []byte, name, text string) []byte {
	return gjson.AppendJSONString(append(line, name...), text)
}

// valueOf returns an event as the input of a jq program.
func valueOf(e replay.Event) (any, error) {
	payload, err := jq.Decode(e.Payload)
	if err != nil {
		return nil, err
	}
	event := map[string]any{
		"position": int(e.Position), "id": e.ID, "type": e.Type, "key": e.OrderID, "version": int(e.Version),
		"time": e.OccurredAt.UTC().Format(time.RFC3339Nano), "payload": payload,
	}
	if e.Before != nil {
		event["before"], err = jq.Decode(e.Before)
	}
	if e.Metadata != nil && err == nil {
		event["metadata"], err = jq.Decode(e.Metadata)
	}
	return event, err
}
