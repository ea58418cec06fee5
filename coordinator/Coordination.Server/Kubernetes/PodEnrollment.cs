using Coordination.Server.Trust;
using Coordination.Tokens;

namespace Coordination.Server.Kubernetes;

/// <summary>
/// Decides whether a pod without data creates the cluster or joins it. A StatefulSet runs at most one pod with the ordinal 0. Only that
/// pod creates a cluster, and only while the Secret and the volumes of all other pods are empty.
/// </summary>
internal sealed partial class PodEnrollment(NodeOptions options, PodOptions pod, ILogger<PodEnrollment> logger)
{
    private const string Advice = "set it to the output of 'coordctl token create --ttl=8760h'";

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly ClusterSecret _secret = new(options, pod.Secret);

    /// <summary>Waits for the join token. Returns null if this member must create the cluster.</summary>
    /// <exception cref="NodeStartException">The token is damaged.</exception>
    public async Task<JoinToken?> FindTokenAsync(CancellationToken cancellationToken)
    {
        string? logged = null;
        while (true)
        {
            string? reason;
            try
            {
                var stored = await _secret.ReadAsync(cancellationToken);
                if (stored.TryGetValue(ClusterSecret.TokenKey, out var text))
                {
                    var token = JoinToken.Parse(text)
                        ?? throw new NodeStartException($"The key join-token of the secret {pod.Secret} is damaged; {Advice}.");
                    return token with { Root = stored.GetValueOrDefault(ClusterSecret.AuthorityKey, token.Root) };
                }

                reason = stored.ContainsKey(ClusterSecret.AuthorityKey) ? $"its key join-token is missing; {Advice}"
                    : !options.Name.EndsWith("-0", StringComparison.Ordinal) ? "it is empty until the first pod has created the cluster"
                    : await FindPodWithDataAsync(cancellationToken) is { } other
                        ? $"it is empty, but the volume of {other} may have a cluster; wait for that pod, or delete its claim"
                    : null;
            }
            catch (Exception failure) when (ClusterSecret.IsUnavailable(failure) && !cancellationToken.IsCancellationRequested)
            {
                reason = $"it cannot be read: {failure.Message}";
            }

            if (reason is null)
            {
                return null;
            }

            if (reason != logged)
            {
                LogWaiting(pod.Secret, logged = reason);
            }

            await Task.Delay(Pause, options.TimeProvider, cancellationToken);
        }
    }

    /// <summary>Waits until no other pod can have the cluster from before a restore. Both would serve behind one service.</summary>
    /// <exception cref="NodeStartException">The API server cannot be asked.</exception>
    public async Task WaitForEmptyVolumesAsync(CancellationToken cancellationToken)
    {
        try
        {
            for (string? logged = null; await FindPodWithDataAsync(cancellationToken) is { } other; logged = other)
            {
                if (other != logged)
                {
                    LogWaitingForVolume(other);
                }

                await Task.Delay(Pause, options.TimeProvider, cancellationToken);
            }
        }
        catch (Exception failure) when (ClusterSecret.IsUnavailable(failure) && !cancellationToken.IsCancellationRequested)
        {
            throw new NodeStartException($"The volume claims cannot be listed: {failure.Message} Start this member again.", failure);
        }
    }

    /// <summary>Returns another pod whose volume may have data. A pod that waits for the secret shows that it has none.</summary>
    private async Task<string?> FindPodWithDataAsync(CancellationToken cancellationToken)
    {
        var (own, stem) = (options.InitialAdvertisePeerUrls[0], options.Name[..^1]);
        foreach (var claim in await _secret.ListClaimsAsync(cancellationToken))
        {
            // The names of a pod's claim and host contain the pod's name.
            var name = stem + claim[(claim.LastIndexOf('-') + 1)..];
            var host = own.Host.StartsWith($"{options.Name}.", StringComparison.Ordinal) ? name + own.Host[options.Name.Length..] : null;
            if (name != options.Name && claim.EndsWith($"-{name}", StringComparison.Ordinal) && name[stem.Length..].All(char.IsAsciiDigit)
                && (host is null || !await PeerProbe.IsAtAsync(new UriBuilder(own) { Host = host }.Uri)))
            {
                return name;
            }
        }

        return null;
    }

    [LoggerMessage(8705, LogLevel.Information, "this member has no data, and waits for the secret {Secret}: {Reason}")]
    private partial void LogWaiting(string secret, string reason);

    [LoggerMessage(8708, LogLevel.Information, "this restored member waits, because {Pod} may have old data; if so, delete its claim")]
    private partial void LogWaitingForVolume(string pod);
}
