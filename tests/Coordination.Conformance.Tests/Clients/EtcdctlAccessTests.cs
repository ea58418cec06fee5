using System.Text.RegularExpressions;
using Coordination.Conformance.Tests.Targets;
using Coordination.Conformance.Tests.Targets.Security;

namespace Coordination.Conformance.Tests.Clients;

/// <summary>
/// Repeats transcripts of etcdctl with a real etcd, which contain every command for users and roles. A line that begins with $ is a
/// command, the lines after it are its output, and a text after &lt; is its input.
/// </summary>
[ManagesUsers]
[Trait("Tier", "Long")]
public sealed partial class EtcdctlAccessTests(ServerPool pool)
{
    [Theory]
    [OnEveryTarget("simple", OwnServer = true)]
    [OnEveryTarget("json", OwnServer = true)]
    public async Task Every_command_for_users_and_roles_has_the_same_output(IConformanceTarget target, string format)
    {
        await using var server = await pool.Borrow(target);
        var endpoint = server.OpenSession(target).Endpoint;
        var path = Path.Combine(AppContext.BaseDirectory, "Clients", "Transcripts", $"access-{format}.txt");
        var expected = await File.ReadAllLinesAsync(path, TestContext.Current.CancellationToken);
        List<string> seen = [];
        foreach (var command in expected.Where(static line => line.StartsWith("$ ", StringComparison.Ordinal)))
        {
            seen.Add(command);
            seen.AddRange(await Run(endpoint, format, command[2..]));
        }

        Assert.Equal(expected, seen);
    }

    [Theory, OnEveryTarget]
    public async Task A_user_name_is_accepted_while_authentication_is_disabled(IConformanceTarget target)
    {
        await using var server = await pool.Borrow(target);
        var session = server.OpenSession(target);

        Assert.Equal("OK\n", await Etcdctl.Run(session.Endpoint, ["--user=root:pw", "put", session.Prefix + "a", "1"]));
    }

    private static async Task<IEnumerable<string>> Run(string endpoint, string format, string command)
    {
        var parts = command.Split(" < ");
        var run = await Etcdctl.Try(endpoint, [$"-w={format}", .. parts[0].Split(' ')], parts.Length > 1 ? parts[1] + "\n" : "");
        var error = run.Errors.Split('\n').LastOrDefault(static line => line.StartsWith("Error: ", StringComparison.Ordinal));
        var output = Header().Replace(run.Output, "").Split('\n')[..^1];
        return error is null ? output : [.. output, error];
    }

    /// <summary>The header in JSON, which differs between servers.</summary>
    [GeneratedRegex("\"header\":\\{[^}]*\\},?")]
    private static partial Regex Header();
}
