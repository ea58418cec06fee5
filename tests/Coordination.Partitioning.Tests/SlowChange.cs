using Coordination.EmbeddedNodes;
using Grpc.Core;

namespace Coordination.Partitioning.Tests;

/// <summary>Changes of partitions and members, which can take longer than their request on a busy machine.</summary>
internal static class SlowChange
{
    /// <summary>Requests a change that can outlast its request. The caller waits for the result.</summary>
    public static async Task BeginAsync(Func<Task> change)
    {
        try
        {
            await change();
        }
        catch (RpcException later) when (later.Status.Detail.Contains("takes longer than a request", StringComparison.Ordinal))
        {
            // The change continues in the background.
        }
    }

    /// <summary>Joins a partition, and waits until the member's map no longer has it.</summary>
    public static Task JoinAsync(PartitionClient client, uint partition) => Eventually.Holds(async () =>
    {
        try
        {
            await client.JoinAsync(partition);
            return true;
        }
        catch (RpcException busy) when (IsBusyOrDone(busy))
        {
            return busy.StatusCode == StatusCode.NotFound;
        }
    });

    /// <summary>Drops a partition, and waits until the member's map no longer has it.</summary>
    public static async Task DropAsync(PartitionClient client, uint partition, bool force = false)
    {
        await Eventually.Holds(async () =>
        {
            try
            {
                await BeginAsync(() => client.DropAsync(partition, force));
                return true;
            }
            catch (RpcException busy) when (IsBusyOrDone(busy))
            {
                return busy.StatusCode == StatusCode.NotFound;
            }
        });
        await Eventually.Holds(async () => (await client.ListAsync()).All(listed => listed.Id != partition));
    }

    /// <summary>The cluster can begin to move a replica at any time, for example after a repair.</summary>
    private static bool IsBusyOrDone(RpcException refusal) => refusal.StatusCode is StatusCode.Unavailable or StatusCode.NotFound
        || refusal.Status.Detail.Contains("is just being", StringComparison.Ordinal);
}
