"""Answers Reprise by the protocol in cmd/manual/handlers.md. Copy this file beside your code, and call serve with
the function that says what an event means."""
import json
import sys

out, sys.stdout = sys.stdout, sys.stderr  # from this import on, standard output belongs to the protocol


def serve(handle, version=None):
    """version names the code that this process has loaded, such as its commit."""
    answers = [] if version is None else [json.dumps({"version": version}) + "\n"]
    for line in sys.stdin:
        if line != "\n":
            event = json.loads(line)
            try:
                answer = json.dumps({"id": event["id"], "result": handle(event)}, allow_nan=False)
            except Exception as error:
                answer = json.dumps({"id": event["id"], "error": f"{type(error).__name__}: {error}"})
            answers.append(answer + "\n")
        else:
            out.write("".join(answers) + "\n")
            out.flush()
            answers = []
