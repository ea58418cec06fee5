using System.Diagnostics;
using System.Security.Cryptography;
using System.Text;
using Coordination.Client;
using Coordination.Ctl.Backups.Files;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Connections;
using Coordination.Recipes;
using Grpc.Core;

namespace Coordination.Ctl.Backups.Saving;

/// <summary>
/// Makes backups and saves the changes between them, while this process leads the election of the place. Each leader begins with a backup,
/// and adds changes only to its own backups. So a former leader that still runs cannot damage the files of the next one. Backups and
/// changes have separate schedules: while backups fail, the changes continue the last good one.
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

    /// <summary>The number of backups in one interval if users keep changing, or compactions keep removing unsaved changes.</summary>
    private const int EarlyBackupsMax = 12;

    private static readonly ElectionOptions Options = new() { TimeToLive = TimeSpan.FromSeconds(15) };
    private static readonly TimeSpan RetryDelayMin = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan RetryDelayMax = TimeSpan.FromMinutes(5);

    private readonly long _started = Stopwatch.GetTimestamp();
    private SavedPosition? _position;
    private TimeSpan _lastBackup;
    private TimeSpan _backupDue;
    private TimeSpan _changesDue;
    private int _backupFailures;
    private int _otherFailures;
    private int _firstServer;

    /// <summary>A failed backup or a gap. Only the next good backup ends it.</summary>
    private BackupFailure? _lastingFailure;
    private bool _isFailureRecorded;

    private TimeSpan Now => Stopwatch.GetElapsedTime(_started);

    /// <summary>Returns whether an exception is caused by the cluster, the place or a cancellation.</summary>
    public static bool IsExpected(Exception failure) => failure is RpcException or CommandException or CoordinationException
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
                using var end = CancellationTokenSource.CreateLinkedTokenSource(stopping, leadership.LostToken, leadership.HandoverToken);
                await LeadAsync(end.Token);
            }
            catch (Exception failure) when (!stopping.IsCancellationRequested && IsExpected(failure))
            {
                _otherFailures++;
                await Console.Error.WriteLineAsync(
                    $"warning: this process is not the worker: {ErrorText.Of(failure)}", CancellationToken.None);
            }

            // A process that can save changes waits only for the attempts of the other candidates.
            await Task.Delay(
                GetRetryDelay(_position is { Gap: null } ? _otherFailures : Math.Max(_otherFailures, _backupFailures)), stopping);
        }
    }

    private static TimeSpan GetRetryDelay(int failures) => Backoff.Spread(Backoff.GetLimit(RetryDelayMin, RetryDelayMax, failures));

    /// <summary>Works until the token is cancelled, or until another process should try.</summary>
    private async Task LeadAsync(CancellationToken cancellationToken)
    {
        if (_position is not null && !await IsNewestAsync(_position.File.Backup))
        {
            (_position, _lastingFailure) = (null, null);
        }

        _backupDue = _position is { Gap: null } && _backupFailures > 0 ? _backupDue : Now;
        while (true)
        {
            if (_position is not null && Now >= _changesDue && !await TrySaveChangesAsync(_position, cancellationToken)
                && _otherFailures % FailuresMax == 0)
            {
                return;
            }

            if (Now >= _backupDue && !await TryMakeBackupAsync(cancellationToken)
                && (_position is not { Gap: null } || _backupFailures % FailuresMax == 0))
            {
                return;
            }

            var due = _position is not null && _changesDue < _backupDue ? _changesDue : _backupDue;
            await Task.Delay(TimeSpan.FromTicks(Math.Max(0, (due - Now).Ticks)), cancellationToken);
        }
    }

    /// <summary>Returns false if another process has made a later backup, or if the cluster was replaced.</summary>
    private async Task<bool> IsNewestAsync(DateTime backup)
    {
        using var connection = Connect();
        var state = (await BackupStateKey.ReadAsync(connection)).State;
        return state?.Backups.FirstOrDefault(known => known.Place == archive.Address)?.Time == backup;
    }

    private async Task<bool> TryMakeBackupAsync(CancellationToken cancellationToken)
    {
        var began = Now;
        try
        {
            var maker = new BackupMaker(archive, rules, Connect, invocation.Output) { IsContinued = changesEvery > TimeSpan.Zero };
            _position = await maker.RunAsync(every, cancellationToken);
            (_lastBackup, _backupDue, _changesDue) = (began, began + every, began + changesEvery);
            (_backupFailures, _otherFailures, _lastingFailure, _isFailureRecorded) = (0, 0, null, false);
            return true;
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested && IsExpected(failure))
        {
            var changes = _position is { Gap: null } ? "Changes continue the last good backup." : "No changes are saved.";
            _lastingFailure = await OnFailedAsync($"{ErrorText.Of(failure).TrimEnd('.')}. {changes}");
            _backupDue = Now + GetRetryDelay(++_backupFailures);
            return false;
        }
    }

    private async Task<bool> TrySaveChangesAsync(SavedPosition position, CancellationToken cancellationToken)
    {
        _changesDue = Now + changesEvery;
        try
        {
            if (position.Gap is null)
            {
                using var connection = Connect();
                _position = await new ChangeRecorder(archive, connection, position).RunAsync(cancellationToken);
                if (_position.Gap is not null)
                {
                    await OnGapAsync(_position, cancellationToken);
                }

                await CheckTrustAsync(position, connection);
            }
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested && IsExpected(failure))
        {
            await OnFailedAsync(ErrorText.Of(failure));
            _changesDue = Now + GetRetryDelay(++_otherFailures);
            return false;
        }

        // A lasting failure is written again if that has failed, or if a backup of another command has removed it.
        _otherFailures = 0;
        if (_lastingFailure is { } lasting)
        {
            await BackupStateKey.TryChangeAsync(Connect, state => state with { Failure = state.Failure ?? lasting });
        }
        else if (_isFailureRecorded)
        {
            _isFailureRecorded = !await BackupStateKey.TryChangeAsync(Connect, static state => state with { Failure = null });
        }

        return true;
    }

    /// <summary>Only a full backup has the CA and the users. Proxies stop trusting the old CA seconds after a rotation.</summary>
    private async Task CheckTrustAsync(SavedPosition position, Connection connection)
    {
        if (_backupFailures > 0 || position.Trust is not { } saved || await connection.FindAuthorityAsync() is not { } current)
        {
            return;
        }

        if (current.Certificate != saved.Certificate)
        {
            _backupDue = Now;
        }
        else if (current.UsersRevision != saved.UsersRevision || current.ClusterUrl != saved.ClusterUrl)
        {
            AdvanceBackup();
        }
    }

    private void AdvanceBackup() =>
        _backupDue = TimeSpan.FromTicks(Math.Min(_backupDue.Ticks, (_lastBackup + (every / EarlyBackupsMax)).Ticks));

    private async Task OnGapAsync(SavedPosition position, CancellationToken cancellationToken)
    {
        var gap = BackupFailure.Now(
            $"The changes after {BackupTime.Show(position.File.Time)} cannot be saved, because {position.Gap}. "
            + "The next backup comes early.");
        _lastingFailure = gap;
        AdvanceBackup();
        await BackupStateKey.TryChangeAsync(Connect, state => state with { Failure = gap });
        await archive.NoteGapAsync(position.File.Backup, gap, cancellationToken);
        await Console.Error.WriteLineAsync($"warning: {gap.Error}", CancellationToken.None);
    }

    private async Task<BackupFailure> OnFailedAsync(string error)
    {
        // The next attempt begins with another server, because this one may accept connections without serving.
        _firstServer++;
        await Console.Error.WriteLineAsync($"warning: saving to {archive.Address} failed, and is retried: {error}");
        var record = BackupFailure.Now(error);
        await BackupStateKey.TryChangeAsync(Connect, state => state with { Failure = record });
        _isFailureRecorded = true;
        return record;
    }

    private Connection Connect() => invocation.ConnectToMembers(_firstServer);
}
