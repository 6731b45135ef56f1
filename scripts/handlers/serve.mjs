// Answers Reprise by the protocol in cmd/manual/handlers.md. Copy this file beside your code, and call serve with
// the function that says what an event means.

// Standard output belongs to the protocol: from this import on, the console and every other writer go to standard error.
const write = process.stdout.write.bind(process.stdout);
process.stdout.write = process.stderr.write.bind(process.stderr);

// version names the code that this process has loaded, such as its commit.
export async function serve(handle, { version } = {}) {
  let answers = version == null ? '' : JSON.stringify({ version }) + '\n', rest = '';
  for await (const chunk of process.stdin.setEncoding('utf8')) {
    const lines = (rest + chunk).split('\n');
    rest = lines.pop();
    for (const line of lines) {
      if (line !== '') {
        answers += await answer(handle, JSON.parse(line)) + '\n';
      } else {
        write(answers + '\n');
        answers = '';
      }
    }
  }
}

async function answer(handle, event) {
  try {
    const reply = { id: event.id, result: await handle(event) };
    // Looking at each value is slow, and only a null can stand for a number that is not finite.
    const text = JSON.stringify(reply);
    return text.includes('null') ? JSON.stringify(reply, finite) : text;
  } catch (error) {
    return JSON.stringify({ id: event.id, error: String(error?.message ?? error) });
  }
}

// Of NaN and Infinity JSON would make null, and a customer would read it.
function finite(name, value) {
  if (typeof value === 'number' && !Number.isFinite(value)) throw new Error(`${name} is ${value}`);
  return value;
}
