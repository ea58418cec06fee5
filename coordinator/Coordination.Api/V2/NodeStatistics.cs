namespace Coordination.Api.V2;

/// <summary>Counts the requests for nodes that this member has answered, for <c>/v2/stats/store</c>. Thread-safe.</summary>
internal sealed class NodeStatistics
{
    private static readonly string[] Operations = ["gets", "sets", "delete", "update", "create", "compareAndSwap", "compareAndDelete"];

    private readonly long[] _succeeded = new long[Operations.Length];
    private readonly long[] _failed = new long[Operations.Length];
    private long _watchers;

    /// <summary>Gets all counters with their names.</summary>
    public IEnumerable<(string Name, long Count)> All =>
    [
        .. Operations.SelectMany((operation, index) => new[]
        {
            ($"{operation}Success", Interlocked.Read(ref _succeeded[index])), ($"{operation}Fail", Interlocked.Read(ref _failed[index])),
        }),
        ("watchers", Interlocked.Read(ref _watchers)),
    ];

    /// <summary>Waits for a request and counts its result.</summary>
    public async Task<NodeEvent> CountAsync(string method, NodeRequest request, Task<NodeEvent> answer)
    {
        var operation = Array.IndexOf(Operations, NameOf(method, request));
        try
        {
            var result = await answer.ConfigureAwait(false);
            Interlocked.Increment(ref _succeeded[operation]);
            return result;
        }
        catch (V2Exception)
        {
            Interlocked.Increment(ref _failed[operation]);
            throw;
        }
    }

    /// <summary>Counts a waiting client until the result is disposed.</summary>
    public IDisposable CountWatcher()
    {
        Interlocked.Increment(ref _watchers);
        return new Watcher(this);
    }

    private static string NameOf(string method, NodeRequest request) => method switch
    {
        "PUT" when request.PreviousExists == false => "create",
        "PUT" or "DELETE" when request.HasComparison => method == "PUT" ? "compareAndSwap" : "compareAndDelete",
        "PUT" => request.PreviousExists == true ? "update" : "sets",
        "POST" => "create",
        "DELETE" => "delete",
        _ => "gets",
    };

    private sealed class Watcher(NodeStatistics statistics) : IDisposable
    {
        public void Dispose() => Interlocked.Decrement(ref statistics._watchers);
    }
}
