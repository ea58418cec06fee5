using System.Collections.Concurrent;
using Coordination.Partitioning.Requests;
using Coordination.Replication;
using Coordination.StateMachine.Applications;

namespace Coordination.Api.Applications;

/// <summary>
/// The accounts of the applications that have used this member. From the first one on, a background task follows the roles, and ends the
/// streams of evicted and removed applications. An idle stream would otherwise keep its memory. Thread-safe.
/// </summary>
internal sealed class ApplicationAccounts : IAsyncDisposable
{
    private readonly ConcurrentDictionary<string, ApplicationAccount> _accounts = new(StringComparer.Ordinal);
    private readonly TaskCompletionSource _used = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly PartitionReplica _home;
    private readonly ILogger _logger;
    private readonly BackgroundTask _following;

    public ApplicationAccounts(PartitionReplica home, TimeProvider time, ILogger<ApplicationAccounts> logger)
    {
        (_home, _logger) = (home, logger);
        _following = BackgroundTask.Start("ending the streams of evicted applications", FollowAsync, time, logger);
    }

    /// <summary>Gets all applications by name.</summary>
    public IReadOnlyDictionary<string, StoredApplication> Applications => _home.View.Access.Applications;

    /// <summary>Returns the application of a user, or null. Without applications it only reads a few fields.</summary>
    public StoredApplication? FindApplication(string? user) => user is null ? null : _home.View.Access.FindApplication(user);

    /// <summary>Returns the account of a user's application, or null.</summary>
    public ApplicationAccount? Find(string? user) => FindApplication(user) is { } application ? Get(application) : null;

    public ApplicationAccount Get(StoredApplication application)
    {
        if (_accounts.TryGetValue(application.Name, out var known))
        {
            return known;
        }

        _used.TrySetResult();
        return _accounts.GetOrAdd(application.Name, new ApplicationAccount(application.Name, _logger));
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _following.DisposeAsync();

    private async Task FollowAsync(CancellationToken stopping)
    {
        await _used.Task.WaitAsync(stopping).ConfigureAwait(false);
        var view = _home.View;
        foreach (var (name, account) in _accounts)
        {
            // The rules are read after the account, so they are at least as new as those that it was created for.
            var application = Applications.GetValueOrDefault(name);
            if (application is null)
            {
                _accounts.TryRemove(name, out _);
            }

            if (application is null or { IsEvicted: true })
            {
                await account.EndStreamsAsync().ConfigureAwait(false);
            }
        }

        try
        {
            await _home.Metadata.WaitForChangeAsync(view.Metadata.Version, stopping).ConfigureAwait(false);
        }
        catch (InvalidOperationException)
        {
            throw new RefusedException(Refusals.Stopped);
        }
    }
}
