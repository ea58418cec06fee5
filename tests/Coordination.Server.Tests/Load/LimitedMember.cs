using System.Globalization;
using Coordination.Client;
using Coordination.Processes;

namespace Coordination.Server.Tests.Load;

/// <summary>The packaged server as one member with a limit for its memory.</summary>
internal sealed class LimitedMember : IAsyncDisposable
{
    private readonly TestCertificateAuthority? _authority;
    private readonly long _bytes;

    private LimitedMember(long bytes, bool isSecured, string[] runner)
    {
        // The tests' setting of .NET for the size of the youngest generation would take a part of the limit.
        var command = ServerCommand.WithSilo with { Runner = [.. runner, "env", "-u", "DOTNET_GCgen0size"] };
        (_bytes, _authority) = (bytes, isSecured ? new TestCertificateAuthority() : null);
        Cluster = new ServerCluster(command, size: 1, _authority) { FlagsOf = _ => [$"--memory-limit-bytes={bytes}"] };
    }

    public ServerCluster Cluster { get; }

    public static async Task<LimitedMember> StartAsync(long bytes, bool isSecured = false, string[]? runner = null)
    {
        var member = new LimitedMember(bytes, isSecured, runner ?? []);
        await member.Cluster.StartAll(TestContext.Current.CancellationToken);
        return member;
    }

    public CoordinationClient Connect() => new(new CoordinationClientOptions
    {
        Endpoints = { new Uri(Cluster.Url) },
        Tls = Cluster.ClientTls,
        ConnectTimeout = TimeSpan.FromMinutes(1),
        AttemptTimeout = TimeSpan.FromSeconds(30),
        RequestTimeout = TimeSpan.FromMinutes(1),
    });

    /// <summary>Checks that nothing was refused, and that a container would not end the process. It can drop the pages of files.</summary>
    public static async Task AssertHasRoomAsync(ServerProcess server, long bytesMax)
    {
        var status = await File.ReadAllLinesAsync($"/proc/{server.FindId()}/status", TestContext.Current.CancellationToken);
        var bytes = status.Where(static line => line.Split(':')[0] is "RssAnon" or "RssShmem")
            .Sum(static line => 1024 * long.Parse(line.Split(':')[1].Trim().Split(' ')[0], CultureInfo.InvariantCulture));
        TestContext.Current.TestOutputHelper?.WriteLine($"The member has {bytes / 1_000_000} MB of {bytesMax / 1_000_000}.");
        Assert.InRange(bytes, 1, bytesMax);
        Assert.DoesNotContain("for lack of memory", server.Output, StringComparison.Ordinal);
    }

    public Task AssertHasRoomAsync() => AssertHasRoomAsync(Cluster[0], _bytes);

    public async ValueTask DisposeAsync()
    {
        await Cluster.DisposeAsync();
        _authority?.Dispose();
    }
}
