using Microsoft.Extensions.Options;

namespace Coordination.Proxy;

/// <summary>Copies the splits of the default document to a key that applications may read. Any proxy writes it. One loop.</summary>
internal sealed class SplitPublisher(
    RegistrySet registries,
    AppliedConfig applied,
    IOptions<CoordinationProxyOptions> options,
    TimeProvider time,
    ILogger<SplitPublisher> logger) : BackgroundService
{
    private ServedRegistry Registry => registries.All[0];

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (options.Value.ConfigurationName == ProxyDocument.NameDefault)
        {
            await ReportKeys.WaitUntilLiveAsync(applied, Registry, stoppingToken);
            await new RetryLoop("publish the splits for applications", advice: "", logger, time).RunAsync(FollowAsync, stoppingToken);
        }
    }

    private async Task FollowAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var document = applied.Plan.Snapshot.Document;
            try
            {
                while (!await TryPublishAsync(cancellationToken))
                {
                    // Another proxy has written the key, perhaps from an older version.
                }
            }
            catch (RequestRefusedException denied) when (denied.Error == CoordinationError.PermissionDenied)
            {
                // A proxy that may only read leaves this to the others.
            }

            await applied.Changed.WaitUntilAsync(() => applied.Plan.Snapshot.Document != document, cancellationToken);
        }
    }

    /// <summary>Reads the document after the key, so that a lagging proxy cannot bring back an old split.</summary>
    private async Task<bool> TryPublishAsync(CancellationToken cancellationToken)
    {
        var (store, key) = (Registry.Root, DocumentSplits.PrefixOf(Registry.Prefix) + ProxyDocument.NameDefault);
        var stored = (await store.KeyValues.GetAsync(key, cancellationToken: cancellationToken)).KeyValue;
        var found = await NamedConfiguration.FollowAsync(store, ProxyDocument.NameDefault, cancellationToken).FirstAsync(cancellationToken);
        if (DocumentSplits.Find(found) is not { } splits || (stored is null && splits.Count == 0))
        {
            return true;
        }

        Value value = DocumentSplits.Write(splits);
        return stored?.Value == value || (await store.KeyValues.When(Condition.ModRevision(key, Comparison.Equal, stored?.ModRevision ?? 0))
            .Then(Operation.Put(key, value)).CommitAsync(cancellationToken)).Succeeded;
    }
}
