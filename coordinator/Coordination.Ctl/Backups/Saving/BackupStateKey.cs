using System.Text.Json;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Connections;
using Coordination.Protocol.Etcd;
using Google.Protobuf;
using Grpc.Core;

namespace Coordination.Ctl.Backups.Saving;

/// <summary>The key with the <see cref="BackupState"/>. docs/reference/registry-layout.md describes it.</summary>
internal static class BackupStateKey
{
    private const string Name = BackupState.Key;
    private const int AttemptsMax = 10;

    private static readonly ByteString Key = ByteString.CopyFromUtf8(Name);

    /// <summary>Returns the state, or null if the key is missing or unreadable, and the revision of the key.</summary>
    public static async Task<(BackupState? State, long Revision)> ReadAsync(Connection connection)
    {
        var found = await connection.CallAsync(static (server, call) => server.KeyValues.RangeAsync(new RangeRequest { Key = Key }, call));
        return found.Kvs is [var key] ? (BackupState.Find(key.Value.Span), key.ModRevision) : (null, 0);
    }

    /// <summary>Changes the state. A failure is only a warning, because a cluster that refuses writes still needs backups.</summary>
    /// <returns>Whether the cluster has the new state.</returns>
    public static async Task<bool> TryChangeAsync(Func<Connection> connect, Func<BackupState, BackupState> change)
    {
        var reason = "other processes keep changing it";
        try
        {
            using var connection = connect();
            for (var attempt = 0; attempt < AttemptsMax; attempt++)
            {
                (var state, var revision) = await ReadAsync(connection);
                var changed = change(state ?? new BackupState([]));
                if (changed == state)
                {
                    return true;
                }

                var value = JsonSerializer.SerializeToUtf8Bytes(changed, BackupJson.Default.BackupState);
                var request = new TxnRequest
                {
                    Compare = { new Compare { Key = Key, Target = Compare.Types.CompareTarget.Mod, ModRevision = revision } },
                    Success = { new RequestOp { RequestPut = new PutRequest { Key = Key, Value = ByteString.CopyFrom(value) } } },
                };
                if ((await connection.CallAsync((server, call) => server.KeyValues.TxnAsync(request, call))).Succeeded)
                {
                    return true;
                }
            }
        }
        catch (Exception failure) when (failure is RpcException or CommandException)
        {
            reason = ErrorText.Of(failure);
        }

        await Console.Error.WriteLineAsync($"warning: the key {Name} cannot be written, so the metrics of backups are outdated: {reason}");
        return false;
    }
}
