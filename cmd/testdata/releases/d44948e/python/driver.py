"""The client under the control of the tests in Go: consumer_test.go describes the lines."""

import json
import os
import sys

import psycopg

from reprise_ledger import Ambiguous, Attempt, Effect, Ledger, NotSent, Pending, Refused


def call(a: Attempt) -> object:
    attempt = {"key": a.key, "number": a.number, "overlaps": a.overlaps, "refusedBefore": a.refused_before}
    print(json.dumps({"attempt": attempt}), flush=True)
    reply = json.loads(sys.stdin.buffer.readline())
    for failure in (NotSent, Refused, Ambiguous):
        if reply["failure"] == failure.kind:
            if not reply["reason"]:
                raise OSError
            raise failure(reply["reason"], answer=reply["answer"], retry_after=reply["retryAfterMs"] / 1000)
    return reply["answer"]


ledger = Ledger(os.environ["DATABASE_URL"])
for line in sys.stdin.buffer:
    e = json.loads(line)
    timeout, window, quarantine = (e[k] and e[k] / 1000 for k in ("timeoutMs", "dedupWindowMs", "quarantineMs"))
    effect = Effect(
        e["eventId"], e["kind"], e["content"], e["part"], e["onFailure"], timeout, window, e["maxAttempts"],
        quarantine=quarantine,
    )
    try:
        status: str = ledger.once(effect, call).status
    except Pending:
        status = "em-andamento"
    except psycopg.Error as error:
        status = error.sqlstate or str(error)
    print(json.dumps({"status": status}), flush=True)
