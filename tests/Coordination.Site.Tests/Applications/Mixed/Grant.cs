namespace Coordination.Site.Tests.Applications.Mixed;

/// <summary>A lock or a leadership, as its holder sees it.</summary>
/// <param name="Token">The fencing token.</param>
/// <param name="IsLost">Asks the holder whether it has stopped relying on the lock.</param>
/// <param name="Lost">Completes when the client reports a loss.</param>
/// <param name="Release">Releases the lock, also after a loss.</param>
internal sealed record Grant(long Token, Func<Task<bool>> IsLost, Task Lost, Func<Task> Release);
