using Coordination.Client;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Connections;
using Coordination.Ctl.Keys;
using Coordination.Protocol.Etcd;
using Google.Protobuf;
using KeyValue = Coordination.Protocol.Etcd.KeyValue;

namespace Coordination.Ctl.Migration;

/// <summary>The command <c>make-mirror</c>: copies the values of a prefix to another cluster, and follows their changes.</summary>
internal static class MakeMirrorCommand
{
    private const int PageKeys = 1000;
    private static readonly TimeSpan CountInterval = TimeSpan.FromSeconds(30);

    public static readonly Command Command = new("make-mirror", "Makes a mirror at the destination etcd cluster", RunAsync)
    {
        Arguments = "<destination>",
        Flags =
        [
            Flag.Text("dest-cacert", "Verify certificates of TLS enabled secure servers using this CA bundle"),
            Flag.Text("dest-cert", "Identify secure client using this TLS certificate file for the destination cluster"),
            Flag.Switch("dest-insecure-transport", "Disable transport security for client connections", value: true),
            Flag.Text("dest-key", "Identify secure client using this TLS key file"),
            Flag.Text(
                "dest-password",
                "Destination password for authentication (if this option is used, --dest-user must not include the password)"),
            Flag.Text("dest-prefix", "destination prefix to mirror a prefix to a different prefix in the destination cluster"),
            Flag.Text("dest-user", "Destination username[:password] for authentication (prompts if the password is missing)"),
            Flag.Number("max-txn-ops", "Maximum number of operations in a transaction of the destination cluster", 128),
            Flag.Switch("no-dest-prefix", "mirror key-values to the root of the destination cluster"),
            Flag.Text("prefix", "Key-value prefix to mirror"),
            Flag.Number("rev", "Revision whose changes are the first ones to mirror; without it, the current values are copied first"),
        ],
    };

    private static async Task<int> RunAsync(Invocation invocation)
    {
        var parsed = invocation.Parsed.Require(1, "make-mirror takes one destination argument");
        var isRoot = parsed.Is("no-dest-prefix");
        var prefix = parsed.Text("prefix");
        var target = parsed.Text("dest-prefix");
        if (isRoot && target.Length > 0)
        {
            throw CommandException.BadArguments("`--dest-prefix` and `--no-dest-prefix` cannot be set at the same time, choose one");
        }

        var first = parsed.Number("rev");
        var operationsMax = (int)Math.Clamp(parsed.Number("max-txn-ops"), 1, int.MaxValue);
        using var destination = Connect(parsed);
        var keys = new KeyMapping(prefix, isRoot ? "" : target.Length > 0 ? target : prefix);
        var copied = 0;
        using var timer = new Timer(_ => ShowCount(Volatile.Read(ref copied)), null, CountInterval, CountInterval);

        // As in etcdctl, revision 1, which has no changes, means everything.
        first = first > 1 ? first
            : await CopyAsync(invocation.Connection, destination, keys, () => Interlocked.Increment(ref copied)) + 1;
        (var start, var end) = KeyArguments.Prefix(prefix);
        var watch = new WatchCreateRequest { Key = start, RangeEnd = end, StartRevision = first };
        await foreach (var response in WatchFollower.FollowAsync(invocation.Connection, watch))
        {
            if (response.Canceled)
            {
                throw new CommandException(
                    ExitCode.Error, "etcdserver: mvcc: required revision has been compacted; start the mirror again");
            }

            // The changes of one revision stay together, unless the destination does not accept so many.
            foreach (var changes in response.Events.GroupBy(change => change.Kv.ModRevision)
                .SelectMany(revision => revision.Chunk(operationsMax)))
            {
                var request = new TxnRequest { Success = { changes.Select(change => Convert(change, keys)) } };
                await destination.CallAsync((server, call) => server.KeyValues.TxnAsync(request, call));
                Interlocked.Add(ref copied, request.Success.Count);
            }
        }

        return ExitCode.Error;
    }

    private static void ShowCount(int copied)
    {
        try
        {
            Console.WriteLine(copied);
        }
        catch (IOException)
        {
            // The disk of the output is full. The mirror continues, and shows the next number if it can.
        }
    }

    private static Connection Connect(ParsedArguments parsed)
    {
        (var user, var password) =
            ConnectionSettings.ReadUser(parsed.Text("dest-user"), parsed.Text("dest-password"), "Destination Password: ");
        var inUrl = EndpointAddress.FindUser(parsed[0]);
        var options = new CoordinationClientOptions
        {
            UserName = user ?? inUrl?.Name,
            Password = password ?? inUrl?.Password,
            HasOnlyGivenUser = true,
            Tls = ConnectionSettings.ReadTls(
                parsed.Text("dest-cacert"), parsed.Text("dest-cert"), parsed.Text("dest-key"), skipsVerification: false,
                EndpointAuthority.FindText(parsed[0])),
        };
        var servers = ConnectionSettings.ReadAddresses(parsed[0], options, prefersTls: !parsed.Is("dest-insecure-transport"));
        return new Connection(servers, options, parsed.Duration("command-timeout"));
    }

    /// <summary>Copies the current values, page by page, and returns their revision.</summary>
    private static async Task<long> CopyAsync(Connection source, Connection destination, KeyMapping keys, Action count)
    {
        (var start, var end) = KeyArguments.Prefix(keys.Source);
        var request = new RangeRequest { Key = start, RangeEnd = end, Limit = PageKeys };
        while (true)
        {
            var page = await source.CallAsync((server, call) => server.KeyValues.RangeAsync(request, call));
            request.Revision = request.Revision == 0 ? page.Header.Revision : request.Revision;
            foreach (var pair in page.Kvs)
            {
                var put = new PutRequest { Key = keys.Map(pair.Key), Value = pair.Value };
                await destination.CallAsync((server, call) => server.KeyValues.PutAsync(put, call));
                count();
            }

            if (!page.More)
            {
                return request.Revision;
            }

            request.Key = ByteString.CopyFrom([.. page.Kvs[^1].Key.Span, 0]);
        }
    }

    private static RequestOp Convert(Event change, KeyMapping keys) => change.Type == Event.Types.EventType.Delete
        ? new RequestOp { RequestDeleteRange = new DeleteRangeRequest { Key = keys.Map(change.Kv.Key) } }
        : new RequestOp { RequestPut = new PutRequest { Key = keys.Map(change.Kv.Key), Value = change.Kv.Value } };

    private sealed record KeyMapping(string Source, string Destination)
    {
        private readonly int _sourceBytes = System.Text.Encoding.UTF8.GetByteCount(Source);

        public ByteString Map(ByteString key) =>
            ByteString.CopyFrom([.. System.Text.Encoding.UTF8.GetBytes(Destination), .. key.Span[_sourceBytes..]]);
    }
}
