namespace Coordination.Site.Tests.Applications.Mixed;

/// <summary>A client that competes for locks and elections. Several acquisitions of different names can run at once.</summary>
internal interface IContender : IAsyncDisposable
{
    /// <summary>Waits for a lock or a leadership. Returns null after an outage.</summary>
    Task<Grant?> Acquire(QueueName queue, CancellationToken stop);
}
