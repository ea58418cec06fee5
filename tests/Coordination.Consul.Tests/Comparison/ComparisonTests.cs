using System.Text.RegularExpressions;

namespace Coordination.Consul.Tests.Comparison;

/// <summary>
/// Sends the requests of all files in <c>Calls</c> and of <c>node.txt</c> to a real Consul and to a member. Each difference must match a
/// pattern in <c>differences.txt</c>. It needs the program in CONSUL_EXECUTABLE; see docs/internals/testing.md.
/// </summary>
public sealed partial class ComparisonTests(ITestOutputHelper output)
{
    private static readonly string Folder = Path.Combine(AppContext.BaseDirectory, "Comparison");

    [Fact(Explicit = true)]
    public async Task All_differences_from_Consul_are_known()
    {
        List<string[]> compared = [];
        foreach (var file in CallPlayer.Files.Append(Path.Combine(Folder, "node.txt")))
        {
            // Use new servers for each file, so that a difference does not affect later files.
            await using var cluster = await ConsulCluster.StartAsync(size: 1, "--consul-node=m1", "--consul-node-meta=rack:r1");
            using var program = new ResolverProgram();
            var consul = await StartConsulAsync(program);
            var theirs = await new CallPlayer([consul], verifies: false).PlayAsync(file);
            var ours = await new CallPlayer(cluster.Agents, verifies: false).PlayAsync(file);
            compared.AddRange(theirs.Zip(ours, static (one, other) => Compare(one.Call, one.Answer, other.Answer).ToArray()));
        }

        output.WriteLine($"{compared.Count} requests; {compared.Count(static found => found is [])} have no difference.");
        var (unknown, reason) = (compared.SelectMany(static found => found).Distinct().ToHashSet(), "");
        foreach (var line in await File.ReadAllLinesAsync(Path.Combine(Folder, "differences.txt"), Cancelled))
        {
            if (line.StartsWith('#'))
            {
                reason = line[2..];
            }
            else if (line.Length > 0)
            {
                var pattern = new Regex(line);
                output.WriteLine($"{compared.Count(found => found.Any(pattern.IsMatch)),4} requests: {reason}");
                unknown.RemoveWhere(pattern.IsMatch);
            }
        }

        Assert.True(unknown.Count == 0, string.Join('\n', unknown));
    }

    private static async Task<Agent> StartConsulAsync(ResolverProgram program)
    {
        var consul = new Agent(ReservedPorts.Next());
        var configuration = program.Write("consul.hcl", $$"""
            disable_update_check = true
            connect { enabled = false }
            ports {
              http = {{consul.Port}}, server = {{ReservedPorts.Next()}}, serf_lan = {{ReservedPorts.Next()}}
              dns = -1, grpc = -1, serf_wan = -1
            }
            """);
        program.Start(
            Environment.GetEnvironmentVariable("CONSUL_EXECUTABLE") ?? "consul", "agent", "-dev", "-node=m1", "-node-meta=rack:r1",
            $"-config-file={configuration}");
        await Eventually.Holds(
            async () => (await consul.GetAsync("catalog/nodes?node-meta=rack:r1")).Json.AsArray().Count > 0, options: WhileStarting);
        return consul;
    }

    /// <summary>Returns lines of the form <c>REQUEST | FIELD | CONSUL | OURS</c>. The texts of errors are not compared.</summary>
    private static IEnumerable<string> Compare(string call, Answer theirs, Answer ours)
    {
        if (theirs.Status != ours.Status)
        {
            return [$"{call} | status | {theirs.Status} | {ours.Status}"];
        }

        var (one, other) = (Flatten(theirs), Flatten(ours));
        return from field in one.Keys.Union(other.Keys)
               where one.GetValueOrDefault(field) != other.GetValueOrDefault(field)
               select $"{call} | {field} | {one.GetValueOrDefault(field)} | {other.GetValueOrDefault(field)}";
    }

    private static Dictionary<string, string> Flatten(Answer answer) =>
        answer.Status != 200 || answer.Text.Length == 0 ? []
        : answer.Text[0] is '{' or '[' ? Flatten("", answer.Json).DistinctBy(static pair => pair.Field).ToDictionary()
        : new() { ["body"] = answer.Text.Trim() };

    /// <summary>Leaves out empty values, which Consul's clients read like missing ones. Items of lists are named by their ids.</summary>
    private static IEnumerable<(string Field, string Value)> Flatten(string path, JsonNode? json) => json switch
    {
        JsonObject fields => fields.SelectMany(field => Flatten($"{path}/{field.Key}", field.Value)),
        JsonArray items => items.SelectMany((item, place) => Flatten($"{path}/{NameOf(item) ?? $"{place}"}", item)),
        _ when json?.ToString() is null or "" or "0" or "false" => [],
        _ when path.EndsWith("ateIndex", StringComparison.Ordinal) || path.EndsWith("ModifyIndex", StringComparison.Ordinal) => [],
        _ => [(Uuid().Replace(path, "UUID"), Uuid().Replace(json.ToString(), "UUID").ReplaceLineEndings(" "))],
    };

    private static string? NameOf(JsonNode? item) => item is JsonObject fields
        ? (fields["CheckID"] ?? fields["ServiceID"] ?? (fields["Service"] as JsonObject)?["ID"]
            ?? fields["Key"] ?? fields["Node"])?.ToString()
        : item?.ToString();

    [GeneratedRegex("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}")]
    private static partial Regex Uuid();
}
