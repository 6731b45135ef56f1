package statement

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/tidwall/gjson"
)

// A statement that lacks a part of its condition, such as the tenant, changes only a few rows too many. No count shows
// that, but those rows have nothing to do with the planned one.

// findStranger describes the first changed row of the id's table that the content does not name, and that does not
// refer to a row of the content. It returns "" if there is none.
func (r *reach) findStranger(content json.RawMessage, shown changes, isOfGroup bool) string {
	planned := []gjson.Result{gjson.ParseBytes(content)}
	if isOfGroup {
		planned = gjson.GetBytes(content, "rows").Array()
	}
	for _, table := range append([]tableImages{shown.tableImages}, shown.Others...) {
		for _, image := range table.Rows {
			// A row without an earlier image is new, or lies in a table without a key.
			if table.rootOID != r.tableOfID || r.columnOfID == "" || !isRow(image.Before) {
				continue
			}
			isRelated := func(row gjson.Result) bool {
				isRelatedNow := isRow(image.After) && r.areRelated(row, image.Key, image.After)
				return isRelatedNow || r.areRelated(row, image.Key, image.Before)
			}
			if !slices.ContainsFunc(planned, isRelated) {
				id := gjson.GetBytes(image.Before, gjson.Escape(r.columnOfID)).Raw
				return fmt.Sprintf("%s, %s = %s", table.Table, r.columnOfID, id)
			}
		}
	}
	return ""
}

// areRelated leaves out the columns in which both rows agree. An order's number may happen to be another order's id.
func (r *reach) areRelated(planned gjson.Result, key, image json.RawMessage) bool {
	changed := gjson.ParseBytes(image).Map()
	id := planned.Get("id").String()
	if changed[r.columnOfID].String() == id {
		return true
	}
	names := []string{changed[r.columnOfID].String()}
	if columns := gjson.GetBytes(key, "@values").Array(); len(columns) == 1 {
		names = append(names, columns[0].String())
	}
	has := func(value gjson.Result, wanted ...string) bool {
		return slices.ContainsFunc(leavesOf(value), func(leaf string) bool { return slices.Contains(wanted, leaf) })
	}
	cells := planned.Map()
	for column, value := range cells {
		isKeyColumn := gjson.GetBytes(key, gjson.Escape(column)).Exists() && len(names) > 1
		if isShared := value.Raw == changed[column].Raw && !isKeyColumn; column != "id" && !isShared && has(value, names...) {
			return true
		}
	}
	for column, value := range changed {
		if isShared := value.Raw == cells[column].Raw; column != r.columnOfID && !isShared && has(value, id) {
			return true
		}
	}
	return false
}

// leavesOf returns the texts and numbers in a value.
func leavesOf(value gjson.Result) (leaves []string) {
	if value.Type == gjson.Null {
		return nil
	}
	if value.Type != gjson.JSON {
		return []string{value.String()}
	}
	value.ForEach(func(_, inner gjson.Result) bool {
		leaves = append(leaves, leavesOf(inner)...)
		return true
	})
	return leaves
}
