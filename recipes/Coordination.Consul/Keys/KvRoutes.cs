namespace Coordination.Consul;

/// <summary>The routes <c>kv</c> and <c>txn</c>.</summary>
internal sealed class KvRoutes(ChangeTracker changes)
{
    private const int OperationsMax = 128;

    private static readonly Reply Missing = Reply.Empty with { Status = StatusCodes.Status404NotFound };

    public Route[] All =>
        [Route.Get("kv/", GetAsync), Route.Put("kv/", PutAsync), new(HttpMethods.Delete, "kv/", DeleteAsync), Route.Put("txn", TxnAsync)];

    private Task<Reply> GetAsync(ConsulRequest request)
    {
        var isTree = request.Has("recurse") || request.Has("keys");
        var range = isTree ? KvLayout.TreeOf(KvLayout.Check(request.Name)) : KvLayout.RangeOf(KeyOf(request));
        var options = new RangeOptions { Read = new ReadOptions { AllowStale = request.IsStale, KeysOnly = request.Has("keys") } };
        return BlockingQuery.RunAsync(request, changes, range.Contains, async () =>
        {
            var read = await request.Client.KeyValues.GetRangeAsync(range, options, request.Aborted);
            if (!await changes.TryReachAsync(1, request.Aborted))
            {
                throw ChangeTracker.NotFollowing();
            }

            // Patroni compares the index of a single key with its ModifyIndex. No index may be newer than the data.
            KvEntry[] entries = [.. KvLayout.Read(read.KeyValues)];
            var deletion = isTree || entries is [] ? Math.Min(changes.GetLastDeletion(range), read.Revision) : 0;
            return (entries.Select(static entry => entry.ModifyIndex).Append(deletion).Max(), () => ReplyOf(request, entries, isTree));
        });
    }

    private static Reply ReplyOf(ConsulRequest request, KvEntry[] entries, bool isTree)
    {
        if (request.Has("keys") && (entries.Length > 0 || request.Name.Length == 0))
        {
            var separator = request.Find("separator") ?? request.Find("seperator") ?? "";
            return Reply.Of(Json.Texts(entries.Select(entry => Cut(entry.Key, request.Name.Length, separator)).Distinct()));
        }

        return entries is [] ? Missing
            : request.Has("raw") && !isTree ? new Reply(entries[0].Value.Bytes, "text/plain")
            : Reply.Of(Json.List(entries.Select(static entry => entry.ToJson())));
    }

    /// <summary>Returns a key up to the first separator after the prefix.</summary>
    private static string Cut(string key, int start, string separator) =>
        separator.Length > 0 && key.IndexOf(separator, start, StringComparison.Ordinal) is >= 0 and var at
            ? key[..(at + separator.Length)]
            : key;

    private async Task<Reply> PutAsync(ConsulRequest request)
    {
        var (index, acquire, release) = (request.FindNumber("cas"), request.Find("acquire"), request.Find("release"));
        var verb = (index, acquire, release) switch
        {
            (null, null, null) => KvVerb.Set,
            (_, null, null) => KvVerb.Cas,
            (null, _, null) => KvVerb.Lock,
            (null, null, _) => KvVerb.Unlock,
            _ => throw ConsulException.BadRequest("Conflicting flags: use only one of cas, acquire and release"),
        };
        var value = await request.ReadBodyAsync(KvLayout.ValueBytesMax);
        return await RunAsync(
            request, new KvOperation(verb, KeyOf(request), value, request.FindNumber("flags") ?? 0, index ?? 0, acquire ?? release ?? ""));
    }

    private Task<Reply> DeleteAsync(ConsulRequest request) => RunAsync(request, (request.Has("recurse"), request.FindNumber("cas")) switch
    {
        (true, null) => new KvOperation(KvVerb.DeleteTree, KvLayout.Check(request.Name)),
        (false, null) => new KvOperation(KvVerb.Delete, KeyOf(request)),
        (false, { } index) => new KvOperation(KvVerb.DeleteCas, KeyOf(request), Index: index),
        _ => throw ConsulException.BadRequest("Conflicting flags: use only one of cas and recurse"),
    });

    private async Task<Reply> RunAsync(ConsulRequest request, KvOperation operation)
    {
        var errors = (await CommitAsync(request, [operation])).Errors;
        return errors is [var (_, text)] && text.StartsWith(KvPlan.InvalidSession, StringComparison.Ordinal)
            ? throw ConsulException.Failed(text)
            : Reply.Of(errors.Count == 0);
    }

    private async Task<Reply> TxnAsync(ConsulRequest request)
    {
        var items = (await request.ReadFieldsAsync()).Items("the body");
        if (items.Length > OperationsMax)
        {
            throw ConsulException.TooLarge($"Transaction contains too many operations ({items.Length} > {OperationsMax})");
        }

        var (errors, results, _) = await CommitAsync(request, [.. items.Select(KvOperation.Read)]);
        var hasFailed = errors.Count > 0;
        var reply = Reply.Of(new JsonObject
        {
            ["Results"] = hasFailed ? null : Json.List(results.Select(static entry => new JsonObject { ["KV"] = entry.ToJson() })),
            ["Errors"] = hasFailed
                ? Json.List(errors.Select(static error => new JsonObject { ["OpIndex"] = error.Operation, ["What"] = error.Text }))
                : null,
        });
        return hasFailed ? reply with { Status = StatusCodes.Status409Conflict } : reply;
    }

    private async Task<KvTransaction.Outcome> CommitAsync(ConsulRequest request, KvOperation[] operations)
    {
        var outcome = await KvTransaction.RunAsync(request.Client, operations, request.Aborted);

        // The next read at this agent then has a greater index.
        await changes.TryReachAsync(outcome.DeletionRevision, request.Aborted);
        return outcome;
    }

    private static string KeyOf(ConsulRequest request) => KvLayout.Check(request.RequireName("key name"));
}
