package reads

import (
	"context"
	"net/http"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/batch/teamcode/jq"
	"reprise.dev/reprise/schema/bilingual"
)

// refuseDeadEnd returns an error for a successful answer in which the program's paths lead nowhere, such as {"data":
// null} or {"data": {}} for ".body.data.refunded".
func (m *answerMembers) refuseDeadEnd(ctx context.Context, answer provider.Reading, input map[string]any) error {
	body := input["body"]
	// A status that is no success, such as a 404 that the read lists, is an answer whatever its body has.
	if answer.Status >= http.StatusMultipleChoices || body == nil {
		return nil
	}
	deadEnd, how := findDeadEnd(m.paths, body)
	if how == toValue && m.countsNull(ctx, input) {
		deadEnd = m.paths[0]
		how = toNull
	}
	// [answerMembers.refuseForeignAnswer] has judged the members at the top level.
	if how == toValue || (how == toAbsentMember && len(deadEnd.Steps) <= 2) {
		return nil
	}
	return bilingual.Errorf(
		`%s: %s finds nothing in the answer %.100s; if that is a real answer, test for it, or give the member a default such as "// null"`,
		`%s: %s não encontra nada na resposta %.100s; se isso é uma resposta válida, teste esse caso, ou dê ao membro um padrão como "// null"`,
		slips.AnswerMember, deadEnd, string(answer.Body))
}

// lengthOfNull is the error of a program under [strictLength].
const lengthOfNull = "the length of null"

// strictLength goes before a program. In jq, null has the length 0, like an empty list.
const strictLength = `def usual_length: length;
	def length: if . == null then error("` + lengthOfNull + `") else usual_length end;
`

// countsNull reports whether all paths end at nulls, and the program takes one of those for an empty list. One that
// tests for the null first, or gives it a default, never asks for its length.
func (m *answerMembers) countsNull(ctx context.Context, input map[string]any) bool {
	findsValue := func(path jq.Path) bool {
		path.Steps = append(slices.Clip(path.Steps), path.Steps[0])
		return reachOf(path, input["body"]) != toNull
	}
	if len(m.paths) == 0 || m.underStrictLength == nil || slices.ContainsFunc(m.paths, findsValue) {
		return false
	}
	_, err := m.underStrictLength.Once(ctx, input)
	return err != nil && strings.Contains(err.Error(), lengthOfNull)
}

// findDeadEnd returns a path without a default that leads nowhere, if no other path finds anything in the answer. The
// program would then decide by nulls alone. A program that tests for the null has a path that ends at it.
func findDeadEnd(paths []jq.Path, body any) (deadEnd jq.Path, how reach) {
	how = toValue
	for _, path := range paths {
		reached := reachOf(path, body)
		if reached >= toEmptyList && !isOnlyHolder(path, paths, body) {
			return jq.Path{}, toValue
		}
		isFirstOrNull := how == toValue || (how == toAbsentMember && reached == toNull)
		if reached < toEmptyList && isFirstOrNull && !hasDefaultWhereItEnds(path, body) {
			deadEnd = path
			how = reached
		}
	}
	return deadEnd, how
}

// isOnlyHolder reports whether a path ends before the null that cuts another one off. That ".body.data" is there says
// nothing about ".body.data.order.refunded".
func isOnlyHolder(path jq.Path, others []jq.Path, body any) bool {
	return slices.ContainsFunc(others, func(other jq.Path) bool {
		depth := len(path.Steps)
		if len(other.Steps) <= depth || beginningOf(other, depth).String() != path.String() {
			return false
		}
		return reachOf(beginningOf(other, depth+1), body) != toNull && reachOf(other, body) == toNull
	})
}

// hasDefaultWhereItEnds reports whether a default covers the last value that a path finds, or anything behind it.
func hasDefaultWhereItEnds(path jq.Path, body any) bool {
	found := len(path.Steps) - 1
	for found > 1 && reachOf(beginningOf(path, found), body) != toValue {
		found--
	}
	if reachOf(path, body) == toNull {
		found--
	}
	for _, step := range path.Steps[found:] {
		if step.HasDefault {
			return true
		}
	}
	return false
}
