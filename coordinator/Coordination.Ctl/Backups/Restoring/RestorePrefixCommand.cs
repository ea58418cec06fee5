using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Keys;
using Coordination.Ctl.Partitioning;
using Coordination.Protocol.Etcd;

namespace Coordination.Ctl.Backups.Restoring;

/// <summary>The command <c>backup restore-prefix</c>.</summary>
internal static class RestorePrefixCommand
{
    /// <summary>The default limit of operations in a transaction.</summary>
    private const int OperationsMax = 128;

    /// <summary>Less than the default limit of a request.</summary>
    private const int TransactionBytesMax = 1 << 20;

    public static readonly Command Command = new("restore-prefix", "Sets the keys with a prefix back in the running cluster", RunAsync)
    {
        Arguments = "<place> <prefix>",
        ArgumentsMax = 2,
        Description = "Keys that did not exist at that time are deleted. Keys with a lease, then or now, are not changed.",
        Flags = [.. RestorePoint.Flags, Flag.Switch("force", "make the changes; without it, they are only listed")],
    };

    private static async Task<int> RunAsync(Invocation invocation)
    {
        var parsed = invocation.Parsed;
        if (parsed.Count != 2 || parsed[1].Length == 0)
        {
            throw CommandException.BadArguments("backup restore-prefix needs a place and a prefix that is not empty");
        }

        using var point = await RestorePoint.FindAsync(parsed);
        using var store = await point.OpenStoreAsync();
        (var start, var end) = KeyArguments.Prefix(parsed[1]);
        long count = 0;
        var layout = await PartitionLayout.ReadAsync(invocation.Connection);
        var documents = new RestoredDocuments(invocation.Connection, store, layout);
        foreach (var slice in layout.Split(start, end))
        {
            await foreach (var request in FindChangesAsync(slice.JoinAsync(invocation.Connection, store), documents))
            {
                if (parsed.Is("force"))
                {
                    await invocation.Connection.CallAsync((server, call) => server.KeyValues.TxnAsync(request, call));
                }

                invocation.Output.Line(string.Join('\n', request.Success.Select(Describe)));
                count += request.Success.Count;
            }
        }

        var keys = count == 1 ? "1 key" : $"{count} keys";
        invocation.Output.Line(
            count == 0 ? $"No key differs from the state of {point.Time}."
            : parsed.Is("force") ? $"Set {keys} back to the state of {point.Time}."
            : $"Nothing was changed. To set {keys} back, add --at={point.Time} --force.");
        return ExitCode.Success;
    }

    /// <summary>Returns the transactions that give a slice its saved state.</summary>
    private static async IAsyncEnumerable<TxnRequest> FindChangesAsync(
        IAsyncEnumerable<(KeyValue? Saved, KeyValue? Current)> slice, RestoredDocuments documents)
    {
        var request = new TxnRequest();
        var bytes = 0;
        await foreach ((var saved, var current) in slice)
        {
            var value = saved is null ? null : await documents.GetValueAsync(saved, current);

            // A key with a lease belongs to a running process, such as a lock holder.
            if (value == current?.Value || saved is { Lease: not 0 } || current is { Lease: not 0 })
            {
                continue;
            }

            var operation = saved is null
                ? new RequestOp { RequestDeleteRange = new DeleteRangeRequest { Key = current!.Key } }
                : new RequestOp { RequestPut = new PutRequest { Key = saved.Key, Value = value } };
            if (request.Success.Count == OperationsMax || (bytes > 0 && bytes + operation.CalculateSize() > TransactionBytesMax))
            {
                yield return request;
                (request, bytes) = (new TxnRequest(), 0);
            }

            request.Success.Add(operation);
            bytes += operation.CalculateSize();
        }

        if (request.Success.Count > 0)
        {
            yield return request;
        }
    }

    private static string Describe(RequestOp operation) => operation.RequestPut is { } put
        ? $"put {GoText.Quote(put.Key.ToStringUtf8())}"
        : $"del {GoText.Quote(operation.RequestDeleteRange.Key.ToStringUtf8())}";
}
