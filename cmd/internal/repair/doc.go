// Package repair has what the two forms of "reprise repair" know of earlier runs: the record of their plans, what their
// approvals have left out or still owe, and the guards between a plan and its approval.
//
// # The family
//
// The packages beneath it are these. Each imports only some of those above it.
//
//	rowquery   runs the query for the rows
//	file       reads a repair file
//	reads      asks providers about its rows
//	rowstore   keeps its planned rows as events, and reads them with their outcomes
//	edits      compares what has happened with today's file
//	handler    gives the engine each row's steps, and asks for the row again at its turn
//	planner    finds the rows, and stores them as a plan
//	sent       computes the requests of steps, and compares them with those of other repairs
//	counts     counts and examines a list, and chooses its canary
//	proof      compares the plan with the query, and writes the account and the list for finance
//	needs      decides what is left to a person, and so the exit code
//	session    has the command line, the questions and the provider's export of both forms
//	show       prints the plan, the result and the advice of a file
//	doubts     detects the doubts that come from the past of a file
//	settle     asks at a terminal about what a run of a file has left
//	runfile    drives the repair of a file
//	runevents  drives the repair of archived events
//
// # The way of a row
//
//	runfile/action.go               actionForList       a table chooses each action of the run
//	planner/rows.go                 PlanRows            the query finds it
//	reads/asker.go                  Ask                 a read gives it columns, or skips it
//	rowstore/writer.go              Put                 it becomes an event
//	counts/counter.go               Count               it is counted and examined
//	show/plan.go                    PrintWork           the plan is shown
//	doubts/detector.go              OfPlan              with its doubts
//	handler/handler.go              Project             its steps are that event's effects
//	handler/recheck.go              FindLeft            the query is asked for its chunk
//	handler/watchedrow.go           Confirm             it is read again at its first step
//	edits/earlier.go                DeparturesOf        what it has got is compared with today's file
//	proof/query.go                  compareWithQuery    the proof compares it with the query
//	proof/groups.go                 PlanGroups          its group is planned
//	proof/account.go                lineOf              it gets one line of the account
//	needs/judge.go                  Judge               the repair is complete, or has needs
//
// The approval of a plan is guarded in batch/store/approval, and its steps pass the gate in batch/send.
//
// # The record
//
// A repair is named after its handler and scope, so the same command finds it again on any host. The table reparo_plano
// has each plan that it has shown, with the role that saw it. The approval of a plan is an ordinary apply, whose row
// says who agreed and what was left out. [Read] puts both together.
//
// # An example
//
// On Monday a script shows a plan of six refunds. Support has paid one by hand, so a person approves the plan without
// that key. On Tuesday "repair --yes" finds the record, leaves the key out again, and names its refund until somebody
// confirms or discards it.
package repair
