using Coordination.EmbeddedNodes;
using Coordination.Partitioning.Members;
using Coordination.Processes;
using Coordination.Replication.Directories;
using Coordination.Server.Cluster;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Server.Tests.Cluster;

public sealed class BootstrapCheckTests
{
    [Fact]
    public async Task A_member_that_waits_logs_which_others_are_missing_and_why()
    {
        var wrongUrl = $"http://127.0.0.1:{ReservedPorts.Next()}";
        using var logs = new CapturedLogs();
        using var loggers = LoggerFactory.Create(logging => logging.AddProvider(logs));
        var identity = new StoredIdentity(1, 2, [new(2, "m1", [wrongUrl]), new(3, "m2", [wrongUrl]), new(4, "m3", [wrongUrl])]);
        var time = new FakeTimeProvider();
        using var ending = new CancellationTokenSource();
        var bootstrap = new BootstrapCheck(identity, new MemberListReader(tls: null), time, loggers.CreateLogger<BootstrapCheck>());
        var check = bootstrap.RunAsync(agreement: null, ending.Token);

        // In small steps, because the warning is repeated after a minute.
        time.Advance(TimeSpan.FromSeconds(5));
        await Eventually.Holds(
            () =>
            {
                time.Advance(TimeSpan.FromMilliseconds(20));
                return Task.FromResult(logs.Warnings.Count > 0);
            });

        await ending.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => check);
        var line = Assert.Single(logs.Warnings);
        Assert.Contains($"'m2': {wrongUrl} does not answer (Connection refused", line, StringComparison.Ordinal);
        Assert.Contains("'m3'", line, StringComparison.Ordinal);
    }
}
