using System.Diagnostics;
using System.Security.Cryptography;
using System.Text;
using Coordination.Ctl.Backups.Files;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Connections;
using Coordination.Recipes;
using Grpc.Core;

namespace Coordination.Ctl.Backups.Saving;

/// <summary>
/// Makes backups and saves the changes between them, while this process leads the election of the place. Each leader begins with a backup,
/// and adds changes only to its own backups. So a former leader that still runs cannot damage the files of the next one.
/// </summary>
/// <param name="invocation">The command.</param>
/// <param name="archive">The place.</param>
/// <param name="rules">The rules for older backups.</param>
/// <param name="every">The time between backups.</param>
/// <param name="changesEvery">The time between files with changes; zero for none.</param>
internal sealed class BackupWorker(
    Invocation invocation, BackupArchive archive, RetentionRules rules, TimeSpan every, TimeSpan changesEvery)
{
    /// <summary>The number of failures in a row after which the leader lets another process try.</summary>
    private const int FailuresMax = 3;

    /// <summary>The number of backups in one interval if compactions keep removing changes before they are saved.</summary>
    private const int EarlyBackupsMax = 12;

    private static readonly ElectionOptions Options = new() { TimeToLive = TimeSpan.FromSeconds(15) };
    private static readonly TimeSpan RetryDelayMax = TimeSpan.FromMinutes(5);

    private int _failures;
    private int _firstServer;
    private bool _isFailureRecorded;

    /// <summary>Returns the reason of a failure for people.</summary>
    public static string Describe(Exception failure) => failure is RpcException error ? ErrorText.Of(error) : failure.Message;

    /// <summary>Returns whether an exception is caused by the cluster, the place or a cancellation.</summary>
    public static bool IsExpected(Exception failure) => failure is RpcException or CommandException or Client.CoordinationException
        or IOException or UnauthorizedAccessException or OperationCanceledException;

    /// <summary>Runs until it is cancelled.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        var place = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(archive.Address)), 0, 4);
        var election = new Election(invocation.Client.Root, $"elections/backup-{place}", Options);
        while (true)
        {
            try
            {
                invocation.Output.Line($"Waiting to become the worker for {archive.Address}.");
                await using var leadership = await election.CampaignAsync(archive.Address, stopping);
                using var end = CancellationTokenSource.CreateLinkedTokenSource(stopping, leadership.LostToken);
                await LeadAsync(end.Token);
            }
            catch (Exception failure) when (!stopping.IsCancellationRequested && IsExpected(failure))
            {
                _failures++;
                await Console.Error.WriteLineAsync($"warning: this process is not the worker: {Describe(failure)}");
            }

            await Task.Delay(GetRetryDelay(), stopping);
        }
    }

    /// <summary>Works until the token is cancelled, or until another process should try.</summary>
    private async Task LeadAsync(CancellationToken cancellationToken)
    {
        var maker = new BackupMaker(archive, rules, Connect, invocation.Output);
        SavedPosition? position = null;
        long began = 0;
        var due = TimeSpan.Zero;
        while (true)
        {
            var round = Stopwatch.GetTimestamp();
            try
            {
                if (Stopwatch.GetElapsedTime(began) >= due)
                {
                    position = await maker.RunAsync(every, cancellationToken);
                    (began, due, _isFailureRecorded) = (round, every, false);
                }
                else if (position is not null && changesEvery > TimeSpan.Zero)
                {
                    position = await SaveChangesAsync(position, cancellationToken);
                    due = position is null ? every / EarlyBackupsMax : due;
                }

                _failures = 0;
            }
            catch (Exception failure) when (!cancellationToken.IsCancellationRequested && IsExpected(failure))
            {
                await OnFailedAsync(failure);
                if (position is null || _failures >= FailuresMax)
                {
                    return;
                }
            }

            var untilBackup = due - Stopwatch.GetElapsedTime(began);
            var untilChanges = changesEvery > TimeSpan.Zero ? changesEvery - Stopwatch.GetElapsedTime(round) : untilBackup;
            var delay = TimeSpan.FromTicks(Math.Max(0, Math.Min(untilBackup.Ticks, untilChanges.Ticks)));
            await Task.Delay(_failures > 0 ? GetRetryDelay() : delay, cancellationToken);
        }
    }

    private async Task<SavedPosition?> SaveChangesAsync(SavedPosition position, CancellationToken cancellationToken)
    {
        using var connection = Connect();
        var next = await new ChangeRecorder(archive, connection, position).RunAsync(cancellationToken);
        if (next is null)
        {
            await Console.Error.WriteLineAsync(
                $"warning: the changes after {BackupTime.Show(position.File.Time)} cannot be saved, because the cluster has compacted "
                + "them or changed its partitions. The next backup comes early.");
        }
        else if (_isFailureRecorded)
        {
            _isFailureRecorded = !await BackupStateKey.TryChangeAsync(Connect, static state => state with { Failure = null });
        }

        return next;
    }

    private async Task OnFailedAsync(Exception failure)
    {
        // The next attempt begins with another server, because this one may accept connections without serving.
        _failures++;
        _firstServer++;
        await Console.Error.WriteLineAsync($"warning: saving to {archive.Address} failed, and is retried: {Describe(failure)}");
        var record = new BackupFailure(BackupTime.Now(), Environment.MachineName, Describe(failure));
        await BackupStateKey.TryChangeAsync(Connect, state => state with { Failure = record });
        _isFailureRecorded = true;
    }

    private Connection Connect() => invocation.Connect(_firstServer);

    private TimeSpan GetRetryDelay() => TimeSpan.FromSeconds(Math.Min(Math.Pow(2, _failures - 1), RetryDelayMax.TotalSeconds));
}
