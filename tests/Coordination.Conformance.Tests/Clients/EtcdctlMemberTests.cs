using System.Globalization;
using System.Text.RegularExpressions;
using Coordination.Conformance.Tests.Targets;

namespace Coordination.Conformance.Tests.Clients;

/// <summary>
/// Repeats transcripts of etcdctl's commands for members with a real etcd. A line that begins with $ is a command, and the lines after it
/// are its output. Ids are replaced by #1, #2 and so on, in the order in which they appear.
/// </summary>
[Trait("Tier", "Long")]
public sealed partial class EtcdctlMemberTests
{
    [Theory]
    [OnEveryTarget("simple", OwnServer = true)]
    [OnEveryTarget("json", OwnServer = true)]
    public async Task Every_command_for_members_has_the_same_output(IConformanceTarget target, string format)
    {
        await using var server = await Server.Start(target);
        var endpoint = server.OpenSession(target).Endpoint;
        var path = Path.Combine(AppContext.BaseDirectory, "Clients", "Transcripts", $"members-{format}.txt");
        var expected = await File.ReadAllLinesAsync(path, TestContext.Current.CancellationToken);
        List<ulong> ids = [];
        List<string> seen = [];
        foreach (var command in expected.Where(static line => line.StartsWith("$ ", StringComparison.Ordinal)))
        {
            seen.Add(command);
            var actual = Placeholder().Replace(
                command[2..], number => $"{ids[int.Parse(number.Value[1..], CultureInfo.InvariantCulture) - 1]:x}");
            var run = await Etcdctl.Try(endpoint, [$"-w={format}", .. actual.Split(' ')]);
            var lines = $"{run.Output}{run.Errors}".Split('\n')
                .Where(static line => line.Length > 0 && !line.StartsWith("{\"level\"", StringComparison.Ordinal))
                .Select(line => Normalize(line, ids));
            seen.AddRange(command == "$ member list" ? lines.Order(StringComparer.Ordinal) : lines);
        }

        Assert.Equal(expected, seen);
    }

    /// <summary>Replaces what differs between servers: ids, ports, terms, and the order of members, which follows from their ids.</summary>
    private static string Normalize(string line, List<ulong> ids)
    {
        // A short decimal id also looks like a hexadecimal one.
        line = JsonId().Replace(line, id => Number(ids, ulong.Parse(id.Value, CultureInfo.InvariantCulture)));
        line = Id().Replace(line, id => Number(ids, ulong.Parse(id.Value, NumberStyles.HexNumber, CultureInfo.InvariantCulture)));
        line = Padding().Replace(line, " #");
        line = Term().Replace(ServerPort().Replace(line, "URL"), "");
        line = JsonMembers().Replace(line, static members => Sort(members.Value, "},", "}"));
        return InitialCluster().Replace(line, static members => Sort(members.Value, ",", ""));
    }

    private static string Sort(string list, string separator, string end) => string.Join(
        separator, list[..^end.Length].Split(separator).Order(StringComparer.Ordinal)) + end;

    private static string Number(List<ulong> ids, ulong id)
    {
        if (!ids.Contains(id))
        {
            ids.Add(id);
        }

        return $"#{ids.IndexOf(id) + 1}";
    }

    [GeneratedRegex("#[0-9]+")]
    private static partial Regex Placeholder();

    [GeneratedRegex(@"\b[0-9a-f]{13,16}\b")]
    private static partial Regex Id();

    [GeneratedRegex("""(?<="(cluster_id|member_id|ID)":)[0-9]+""")]
    private static partial Regex JsonId();

    [GeneratedRegex(@"http://(localhost|127\.0\.0\.1):[0-9]{4,5}\b")]
    private static partial Regex ServerPort();

    /// <summary>Short ids are filled with spaces.</summary>
    [GeneratedRegex(" +#")]
    private static partial Regex Padding();

    [GeneratedRegex(",\"raft_term\":[0-9]+")]
    private static partial Regex Term();

    [GeneratedRegex("""(?<="members":\[)[^;]*(?=\]\}$)""")]
    private static partial Regex JsonMembers();

    [GeneratedRegex("""(?<=ETCD_INITIAL_CLUSTER=")[^"]*""")]
    private static partial Regex InitialCluster();
}
