using Coordination.Client;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Connections;
using Coordination.Ctl.Maintenance;
using Coordination.Ctl.Printing;
using Grpc.Core;

namespace Coordination.Ctl.Migration;

/// <summary>
/// The command <c>migrate</c>. It restores a snapshot of the old cluster, and then repeats all changes at the same revisions, so clients
/// can continue their watches in the new cluster.
/// </summary>
internal static class MigrateCommand
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan FirstAnswerMax = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan StartMax = TimeSpan.FromMinutes(30);

    public static readonly Command Command = new("migrate", "Moves a running etcd to a new cluster, with its history", RunAsync)
    {
        IsAddition = true,
        Description = """
            coordctl migrate --from http://old:2379 --endpoints http://new:2379 --data-dir new.etcd

            It creates the data directory of the new cluster, waits until the new cluster runs at --endpoints, copies all changes, and
            says when clients can be switched. Start it again to continue after an interruption.
            """,
        Flags =
        [
            Flag.Text("from", "addresses of the old cluster, with commas in between"),
            Flag.Text("from-cacert", "the CA file for the old cluster"),
            Flag.Text("from-cert", "the client certificate for the old cluster"),
            Flag.Text("from-key", "the key of the client certificate"),
            Flag.Text("from-user", "username:password for the old cluster"),
            Flag.Switch("once", "exit as soon as clients can be switched"),
            .. SnapshotRestoreCommand.NodeFlags,
        ],
    };

    private static async Task<int> RunAsync(Invocation invocation)
    {
        using var source = Connect(invocation.Parsed);
        if (await FindRevisionAsync(source, null) is null)
        {
            throw new CommandException(
                ExitCode.BadConnection,
                $"The old cluster does not respond at {invocation.Parsed.Text("from")}. Check --from, --from-cacert and --from-cert.");
        }

        var target = invocation.Connection;
        if (await FindRevisionAsync(target, FirstAnswerMax) is not { } revision)
        {
            await CopyAsync(invocation.Settings, source);
            revision = await WaitForStartAsync(invocation.Settings, target);
        }

        var sourceRevision = await ChangeReplay.ReadRevisionAsync(source);
        if (revision > sourceRevision || await ClusterComparison.CompareAsync(source, target, revision) == false)
        {
            throw new CommandException(
                ExitCode.Error,
                $"The cluster at {invocation.Settings.Text("endpoints")} runs already, and is not a copy of the old one. Stop it, and "
                + "start this command with --data-dir=NEW-DIRECTORY. It then creates the data directory for the new cluster.");
        }

        using var signals = new ProcessSignals();
        return await FollowAsync(source, target, invocation.Parsed.Is("once"), signals.Stopping);
    }

    private static Connection Connect(ParsedArguments parsed)
    {
        if (parsed.Text("from").Length == 0)
        {
            throw CommandException.BadArguments("migrate needs the address of the old cluster: --from=http://HOST:2379");
        }

        var user = parsed.Text("from-user").Split(':', 2);
        var inUrl = EndpointAddress.FindUser(parsed.Text("from"));
        var options = new CoordinationClientOptions
        {
            Tls = ConnectionSettings.ReadTls(
                parsed.Text("from-cacert"), parsed.Text("from-cert"), parsed.Text("from-key"), skipsVerification: false,
                EndpointAuthority.FindText(parsed.Text("from"))),
            UserName = user[0].Length > 0 ? user[0] : inUrl?.Name,
            Password = user.Length > 1 ? user[1] : inUrl?.Password,
            HasOnlyGivenUser = true,
        };
        return new Connection(
            ConnectionSettings.ReadAddresses(parsed.Text("from"), options), options, parsed.Duration("command-timeout"));
    }

    private static async Task CopyAsync(ParsedArguments parsed, Connection source)
    {
        var directory = parsed.Text("data-dir") is { Length: > 0 } given ? given : $"{parsed.Text("name")}.etcd";
        var snapshot = $"{directory.TrimEnd('/')}.snapshot";
        var length = await SnapshotSaveCommand.SaveAsync(source, snapshot);
        Console.WriteLine($"Saved a snapshot of the old cluster to {snapshot} ({ByteSize.Format(length)}).");
        SnapshotRestoreCommand.Restore(SnapshotRestoreCommand.ReadRequest(parsed, snapshot));
        Console.WriteLine($"""
            Start the new cluster now, at {parsed.Text("endpoints")}:
                coordinator --name={parsed.Text("name")} --data-dir={directory} ...
            For further members, first run 'coordctl snapshot restore {snapshot}' with their settings.
            """);
    }

    private static async Task<long> WaitForStartAsync(ParsedArguments parsed, Connection target)
    {
        using var limit = new CancellationTokenSource(StartMax);
        while (!limit.IsCancellationRequested)
        {
            if (await FindRevisionAsync(target, FirstAnswerMax) is { } revision)
            {
                Console.WriteLine($"The new cluster runs, at revision {revision}.");
                return revision;
            }
        }

        throw new CommandException(
            ExitCode.BadConnection, $"No server has started at {parsed.Text("endpoints")}. Start this command again.");
    }

    /// <summary>Returns the revision of a cluster; null if it does not respond.</summary>
    private static async Task<long?> FindRevisionAsync(Connection cluster, TimeSpan? timeout)
    {
        try
        {
            return await ChangeReplay.ReadRevisionAsync(cluster, timeout);
        }
        catch (RpcException error) when (error.StatusCode is StatusCode.DeadlineExceeded or StatusCode.Unavailable)
        {
            return null;
        }
    }

    private static async Task<int> FollowAsync(Connection source, Connection target, bool isOnce, CancellationToken stop)
    {
        var leases = new LeaseCopies(source, target);
        var replay = new ChangeReplay(source, target, leases);
        using var following = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var copying = replay.RunAsync(following.Token);
        var progress = new MigrationProgress();
        var isReady = false;
        while (!stop.IsCancellationRequested && !(isOnce && isReady))
        {
            var newest = await ChangeReplay.ReadRevisionAsync(source);
            var position = replay.Position;
            await leases.RenewAsync(isUpToDate: position >= newest);
            if (position >= newest && !progress.IsVerified(position))
            {
                isReady = await ClusterComparison.CompareAsync(source, target, position) switch
                {
                    true => progress.Verify(position),
                    false => throw new CommandException(
                        ExitCode.Error,
                        $"The histories differ at revision {position}. Remove the new data directory and start again."),
                    null => false,
                };
            }

            progress.Show(position, newest);
            await Task.WhenAny(copying, Task.Delay(isOnce && isReady ? TimeSpan.Zero : CheckInterval, stop));
            if (copying.IsFaulted)
            {
                await copying;
            }
        }

        await following.CancelAsync();
        await copying.ContinueWith(static _ => { }, TaskScheduler.Default);
        return isReady ? ExitCode.Success : ExitCode.Interrupted;
    }
}
