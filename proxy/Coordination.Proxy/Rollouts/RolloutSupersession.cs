using Coordination.Formats;
using Microsoft.Extensions.Options;

namespace Coordination.Proxy;

/// <summary>
/// Ends a rollout when an operator changes the split of its service in the configuration document, so that the later decision applies.
/// Other changes of the document have no effect on a rollout. One loop.
/// </summary>
internal sealed partial class RolloutSupersession(
    RegistrySet registries, RolloutFollower rollouts, AppliedConfig applied, IOptions<CoordinationProxyOptions> options, TimeProvider time,
    ILogger<RolloutSupersession> logger) : BackgroundService
{
    private readonly string _name = options.Value.ConfigurationName;

    /// <inheritdoc/>
    protected override Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var loop = new RetryLoop("compare the rollouts with the configuration document", advice: "", logger, time);
        return _name.Length == 0 ? Task.CompletedTask : loop.RunAsync(token => FollowAsync(loop.Reset, token), stoppingToken);
    }

    /// <summary>Returns the split of a service as text; null if the document has an error there, which must not end a rollout.</summary>
    private static string? FindSplit(ProxyDocument document, string service) =>
        document.Services.GetValueOrDefault(service)?.Split is { } shares
            ? string.Join(", ", shares.Select(static share => FormattableString.Invariant($"{share.Version}/{share.Tag}={share.Weight}")))
            : document.Refusals.Any(refusal => refusal.Subject.Equals($"service {service}", StringComparison.OrdinalIgnoreCase)) ? null
            : string.Empty;

    private async Task FollowAsync(Action answered, CancellationToken cancellationToken)
    {
        while (true)
        {
            var next = rollouts.Changed.Next;
            var inForce = applied.Plan.Snapshot.Document;
            StoredRollout[] active = [.. rollouts.Current.Where(static stored => stored.Rollout.Percent is not null)];
            if (active.Length == 0)
            {
                await next.WaitAsync(cancellationToken);
                continue;
            }

            await CompareAsync(active, ProxyDocument.ReadInForce(inForce), cancellationToken);
            answered();
            var plan = applied.Changed.Next;
            while (!next.IsCompleted && applied.Plan.Snapshot.Document == inForce)
            {
                await Task.WhenAny(next, plan).WaitAsync(cancellationToken);
                plan = applied.Changed.Next;
            }
        }
    }

    private async Task CompareAsync(StoredRollout[] active, ProxyDocument inForce, CancellationToken cancellationToken)
    {
        // This proxy's copy can be older than the one that another proxy has recorded, so only the store's version may end a rollout.
        if (active.All(stored => FindChange(stored, inForce) is null) || await FindNewestAsync(cancellationToken) is not { } newest)
        {
            return;
        }

        foreach (var stored in active)
        {
            if (FindChange(stored, newest) is { } next && await stored.TryReplaceAsync(registries.All[0].Root, next, cancellationToken)
                && next.State == RolloutState.Superseded)
            {
                Log.Superseded(logger, stored.Service);
            }
        }
    }

    /// <summary>Returns the rollout with the document's split recorded, or superseded; null if it needs no change.</summary>
    private Rollout? FindChange(StoredRollout stored, ProxyDocument document)
    {
        var rollout = stored.Rollout;
        var recorded = rollout.DocumentSplits ?? new Dictionary<string, string>();
        if (FindSplit(document, stored.Service) is not { } split || recorded.GetValueOrDefault(_name) == split)
        {
            return null;
        }

        var reason = $"The split of the service was changed in the document '{_name}', which applies again.";
        return recorded.ContainsKey(_name)
            ? rollout.End(RolloutState.Superseded, reason, time.GetUtcNow())
            : rollout with { DocumentSplits = new Dictionary<string, string>(recorded) { [_name] = split } };
    }

    /// <summary>Reads the document from the store. If it is unreadable, the previous version stays in force, and is returned.</summary>
    private async Task<ProxyDocument?> FindNewestAsync(CancellationToken cancellationToken)
    {
        var found = await NamedConfiguration.FollowAsync(registries.All[0].Root, _name, cancellationToken).FirstAsync(cancellationToken);
        if (Publication.Of(found).Document is { Rejection: null } newest)
        {
            return newest;
        }

        return applied.Plan.Snapshot.Document is { } previous ? ProxyDocument.ReadInForce(previous) : null;
    }

    private static partial class Log
    {
        [LoggerMessage(
            EventId = 7682, Level = LogLevel.Warning,
            Message = "the rollout of {Service} no longer applies, because its split was changed in the configuration document")]
        public static partial void Superseded(ILogger logger, string service);
    }
}
