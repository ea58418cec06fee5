using System.Globalization;

namespace Coordination.Consul.Tests;

/// <summary>
/// Plays the files in <c>Calls</c>. A line <c>METHOD PATH BODY</c> goes to the next member, or after <c>+</c> to the same one. The lines
/// <c>= STATUS BODY</c> and <c>: HEADER VALUE</c> describe the response. Its objects can have more fields, and its text can be longer.
/// The body <c>*</c> is any. <c>"$name"</c> in a response, or <c>$name</c> as a header, defines a variable, and <c>$index</c> is the last
/// index. The line <c>&gt; HEADER VALUE</c> gives the further requests that header. The files <c>recorded-*</c> have the requests of real
/// clients (<see cref="Clients.CallRecorder"/>), without repetitions, and with longer TTLs and their own names.
/// </summary>
/// <param name="agents">The members.</param>
/// <param name="verifies">Whether the responses must be the described ones. Otherwise they only define variables.</param>
internal sealed class CallPlayer(IReadOnlyList<Agent> agents, bool verifies)
{
    private static readonly string Folder = Path.Combine(AppContext.BaseDirectory, "Calls");

    private readonly Dictionary<string, string> _variables = [];

    public static IEnumerable<string> Files => Directory.GetFiles(Folder).Select(static path => Path.GetFileName(path)).Order();

    /// <summary>Returns each request as it is written, with its response.</summary>
    public async Task<List<(string Call, Answer Answer)>> PlayAsync(string file)
    {
        List<(string, Answer)> played = [];
        var (member, call, answer) = (0, "", (Answer?)null);
        (string, string)? sent = null;
        foreach (var written in await File.ReadAllLinesAsync(Path.Combine(Folder, file), Cancelled))
        {
            var line = _variables.Aggregate(written, static (text, pair) => text.Replace(pair.Key, pair.Value, StringComparison.Ordinal));
            switch (line.TrimStart('+').Split(' ', 3))
            {
                case [""] or ["#", ..]:
                    break;
                case ["=", var status, .. var body]:
                    var isSame = answer!.Status == int.Parse(status, CultureInfo.InvariantCulture)
                        && Matches(body.FirstOrDefault(), answer);
                    Assert.True(isSame || !verifies, $"{call}\nexpected {line}\nbut got {answer.Status} {answer.Text}");
                    break;
                case [">", var header, var value]:
                    sent = (header, value);
                    break;
                case [":", var header, ['$', ..] name]:
                    _variables.Add(name, answer!.Headers[header]);
                    break;
                case [":", _, _] when !verifies:
                    break;
                case [":", var header, var value]:
                    Assert.Equal($"{call}: {value}", $"{call}: {answer!.Headers.GetValueOrDefault(header)}");
                    break;
                case [var method, var path, .. var body]:
                    (call, member) = (line, line.StartsWith('+') ? member : (member + 1) % agents.Count);

                    // Limit the wait, because Consul may not change its index after the same calls.
                    var sentPath = verifies ? path : path.Replace("index=", "wait=3s&index=", StringComparison.Ordinal);
                    answer = await (agents[member] with { Header = sent }).SendAsync(method, sentPath, body.FirstOrDefault(""));
                    played.Add((written.TrimStart('+'), answer));
                    _variables["$index"] = answer.Headers.GetValueOrDefault("X-Consul-Index") ?? _variables.GetValueOrDefault("$index", "");
                    break;
            }
        }

        return played;
    }

    private bool Matches(string? expected, Answer answer) =>
        expected is null ? answer.Text.Length == 0
        : expected == "*" ? answer.Text.Length > 0
        : answer.Headers.GetValueOrDefault("Content-Type") == "application/json" ? Matches(JsonNode.Parse(expected), answer.Json)
        : answer.Text.StartsWith(expected, StringComparison.Ordinal);

    private bool Matches(JsonNode? expected, JsonNode? actual) => (expected, actual) switch
    {
        (JsonObject fields, JsonObject given) =>
            (fields.Count > 0 || given.Count == 0) && fields.All(field => Matches(field.Value, given[field.Key])),
        (JsonArray items, JsonArray given) => items.Count == given.Count && items.Zip(given).All(pair => Matches(pair.First, pair.Second)),
        (JsonValue, JsonValue) when expected.ToString() is ['$', ..] name => _variables.TryAdd(name, actual.ToString()),
        _ => expected?.ToJsonString() == actual?.ToJsonString(),
    };
}
