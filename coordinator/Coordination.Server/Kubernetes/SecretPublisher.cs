using Coordination.Client;
using Coordination.Replication;
using Coordination.Server.Trust;
using Coordination.StateMachine.Metadata;
using Coordination.Tokens;

namespace Coordination.Server.Kubernetes;

/// <summary>
/// Keeps the current CA in the Secret, and adds the credentials of <see cref="FirstStart"/> if they are missing. It works in the
/// background, so a member with data starts without the API server. Runs on every member from its creation until it is disposed.
/// </summary>
internal sealed partial class SecretPublisher : IAsyncDisposable
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan FailurePause = TimeSpan.FromSeconds(2);

    private readonly ClusterSecret _secret;
    private readonly TrustFolder _folder;
    private readonly PartitionReplica _home;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly BackgroundTask _task;
    private bool _hasFailed;

    public SecretPublisher(NodeOptions options, PartitionReplica home, ILogger<SecretPublisher> logger)
    {
        (_secret, _folder) = (new(options, options.Trust!.Pod!.Secret), new(options.DataDirectory));
        (_home, _time, _logger) = (home, options.TimeProvider, logger);
        _task = BackgroundTask.Start("publishing the secret", RunAsync, _time, logger);
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _task.DisposeAsync();

    private async Task RunAsync(CancellationToken stopping)
    {
        // Until the CA is committed, the files can be those of an interrupted start.
        var known = _home.Metadata.Current;
        if (TrustRows.FindAuthority(known) is not { } authority)
        {
            await _home.Metadata.WaitForChangeAsync(known.Version, stopping);
            return;
        }

        try
        {
            await PublishAsync(known, authority, stopping);
            _hasFailed = false;
        }
        catch (Exception failure) when (ClusterSecret.IsUnavailable(failure) && !stopping.IsCancellationRequested)
        {
            if (!_hasFailed)
            {
                LogFailed(_secret.Name, failure.Message);
            }

            _hasFailed = true;
        }

        await Task.Delay(_hasFailed ? FailurePause : CheckInterval, _time, stopping);
    }

    private async Task PublishAsync(MetadataSnapshot metadata, Authority authority, CancellationToken stopping)
    {
        var (stored, changes) = (await _secret.ReadAsync(stopping), new Dictionary<string, string>());
        var root = EndpointAuthority.Encode(authority.Root);

        // A follower can be cut off, and know only an earlier CA. During a rotation, some members still have certificates of the old one.
        if (!stored.TryGetValue(ClusterSecret.AuthorityKey, out var known)
            || (known != root && _home.IsLeader && authority.Previous is null))
        {
            changes[ClusterSecret.AuthorityKey] = root;
        }

        if (!stored.ContainsKey(ClusterSecret.TokenKey) && File.Exists(_folder.TokenFile)
            && JoinToken.Parse(await File.ReadAllTextAsync(_folder.TokenFile, stopping)) is { } token
            && TrustRows.FindExpiry(metadata, token.Id, token.Secret, isForProxies: false) is not null)
        {
            changes[ClusterSecret.TokenKey] = token.Format();
        }

        if (!stored.ContainsKey(ClusterSecret.PasswordKey) && File.Exists(_folder.RootFile))
        {
            changes[ClusterSecret.PasswordKey] = new UriBuilder((await File.ReadAllTextAsync(_folder.RootFile, stopping)).Trim()).Password;
        }

        if (changes.Count > 0)
        {
            await _secret.WriteAsync(changes, stopping);
            LogPublished(string.Join(", ", changes.Keys), _secret.Name);
        }
    }

    [LoggerMessage(8706, LogLevel.Information, "saved {Keys} in the secret {Secret}")]
    private partial void LogPublished(string keys, string secret);

    [LoggerMessage(8707, LogLevel.Warning, "could not check or write the secret {Secret}; retrying: {Reason}")]
    private partial void LogFailed(string secret, string reason);
}
