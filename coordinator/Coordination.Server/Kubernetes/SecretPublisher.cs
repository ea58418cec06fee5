using Coordination.Api.Access;
using Coordination.Replication;
using Coordination.Server.Trust;

namespace Coordination.Server.Kubernetes;

/// <summary>
/// Copies the credentials that <see cref="FirstStart"/> has saved into the Secret, whenever that is empty. It works in the background, so
/// a member with data starts without the API server. Runs on every member from its creation until it is disposed.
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
        if (!known.Rows.ContainsKey(UserDirectory.AuthorityRow))
        {
            await _home.Metadata.WaitForChangeAsync(known.Version, stopping);
            return;
        }

        try
        {
            await PublishAsync(stopping);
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

    private async Task PublishAsync(CancellationToken stopping)
    {
        if (File.Exists(_folder.TokenFile) && JoinToken.Parse(await File.ReadAllTextAsync(_folder.TokenFile, stopping)) is { } token
            && !(await _secret.ReadAsync(stopping)).HasCluster)
        {
            var root = new UriBuilder((await File.ReadAllTextAsync(_folder.RootFile, stopping)).Trim());
            await _secret.WriteAsync(token, root.Password, stopping);
            LogPublished(_secret.Name);
        }
    }

    [LoggerMessage(8706, LogLevel.Information, "saved the CA, a join token and the password of root in the secret {Secret}")]
    private partial void LogPublished(string secret);

    [LoggerMessage(8707, LogLevel.Warning, "could not check or write the secret {Secret}; retrying: {Reason}")]
    private partial void LogFailed(string secret, string reason);
}
