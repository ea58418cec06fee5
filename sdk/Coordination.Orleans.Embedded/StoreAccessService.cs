using Coordination.Silo.Serving;
using Microsoft.Extensions.Logging;
using Orleans.Runtime;

namespace Coordination.Orleans.Embedded;

/// <summary>Runs the <see cref="CutOffDetector"/> while the silo is active, and reports its result to other silos.</summary>
internal sealed class StoreAccessService(GrainId id, global::Orleans.Runtime.Silo silo, ILoggerFactory loggers, IServiceProvider services)
    : GrainService(id, silo, loggers), IStoreAccessService
{
    private readonly CutOffDetector _detector = new(services);

    /// <inheritdoc/>
    public Task<bool> HasAccessAsync() => Task.FromResult(_detector.HasAccess);

    /// <inheritdoc/>
    protected override Task StartInBackground()
    {
        _detector.Start(StoppedCancellationTokenSource.Token);
        return base.StartInBackground();
    }
}
