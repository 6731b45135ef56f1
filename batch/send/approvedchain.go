package send

import (
	"context"
	"slices"

	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/ledger"
)

// barFollowersOfVanished bars each follower whose approved prerequisite the handler no longer returns, unless that was
// sent. The chain alone would not notice: a follower without a prerequisite of its own part follows the other parts.
func (s *Sender) barFollowersOfVanished(ctx context.Context, run *Run, chunk []projection.Event, tasks []*effectTask,
	approved approvedEffects,
) error {
	followers := slices.DeleteFunc(slices.Clone(tasks), func(task *effectTask) bool { return task.rule.After == "" })
	if len(followers) == 0 {
		return nil
	}
	approvedParts := map[effectAddress][]string{}
	for address := range approved {
		ofKind := effectAddress{position: address.position, kind: address.kind}
		approvedParts[ofKind] = append(approvedParts[ofKind], address.part)
	}
	vanishedKeys := map[*effectTask][]string{}
	var asked entryQuery
	for _, follower := range followers {
		event := &chunk[follower.eventIndex]
		parts := approvedParts[effectAddress{position: event.Position, kind: follower.rule.After}]
		if slices.Contains(parts, follower.effect.Part) {
			parts = []string{follower.effect.Part}
		}
		for _, part := range parts {
			if key := ledger.PartKey(event.ID, follower.rule.After, part); run.indexOfWanted(event, key) < 0 {
				vanishedKeys[follower] = append(vanishedKeys[follower], key)
				asked.add(event.ID, follower.rule.After)
			}
		}
	}
	if asked.isEmpty() {
		return nil
	}
	entries, err := s.readEntries(ctx, asked)
	if err != nil {
		return err
	}
	wasSent := map[string]bool{}
	for _, entry := range entries {
		wasSent[entry.Key] = entry.WasSent()
	}
	for follower, keys := range vanishedKeys {
		if slices.ContainsFunc(keys, func(key string) bool { return !wasSent[key] }) {
			follower.bar(message.NewError(message.NoPrerequisite(follower.effect.Key(), follower.rule.After)))
		}
	}
	return nil
}
