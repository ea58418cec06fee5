using System.Collections.Concurrent;
using Orleans.Runtime;

namespace Coordination.Orleans.Tests;

/// <summary>Collects the reasons for which Orleans would have ended a process.</summary>
internal sealed class FatalErrorLog(ConcurrentQueue<string?> errors) : IFatalErrorHandler
{
    public bool IsUnexpected(Exception exception) => true;

    public void OnFatalException(object? sender = null, string? context = null, Exception? exception = null) => errors.Enqueue(context);
}
