using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Coordination.Silo.Contracts;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans;
using Orleans.Configuration;
using Orleans.Runtime;

namespace Coordination.Orleans;

/// <summary>
/// Keeps Orleans clients away from the providers' keys in an embedded store, and from its administration. Silos and their grains have full
/// access. They are recognized by the sender of a call, so silos of earlier releases need no change. Thread-safe.
/// </summary>
internal sealed class ClientCallFilter(IServiceProvider services) : IIncomingGrainCallFilter
{
    private const string TimeToLive = "/etcdserverpb.Lease/LeaseTimeToLive";

    private static readonly StoreReply KeysDenied = Refuse(
        StatusCode.PermissionDenied,
        "Orleans clients cannot use the keys of Orleans' providers, such as those below orleans/; use other keys, or call a grain");

    private static readonly StoreReply MethodDenied = Refuse(
        StatusCode.PermissionDenied, "Orleans clients cannot call this method of an embedded store; use coordctl on a member's machine");

    private static readonly StoreReply BatchDenied = Refuse(
        StatusCode.FailedPrecondition, "a batch has a key that is closed to Orleans clients; send each write by itself");

    // Orleans creates filters before the services that some validators need.
    private readonly Lazy<ProviderKeys> _keys = new(() => new ProviderKeys(GetPrefixes(services)), LazyThreadSafetyMode.PublicationOnly);

    /// <inheritdoc/>
    public Task Invoke(IIncomingGrainCallContext context)
    {
        // Code of a silo that runs outside of a grain calls as the silo's hosted client.
        if (context.Grain is not (IStoreGrain or IReminderService)
            || context.SourceId is not { } source || !source.IsClient() || source.Key.AsSpan().StartsWith("hosted-"u8))
        {
            return context.Invoke();
        }

        return context.Request.GetInterfaceType() == typeof(IStoreGrain)
            ? InvokeStoreAsync(context)
            : throw new UnauthorizedAccessException($"Clients cannot call {context.InterfaceName}. Use the CoordinationClient.");
    }

    private static IEnumerable<string> GetPrefixes(IServiceProvider services)
    {
        var service = EscapedName.Escape(services.GetRequiredService<IOptions<ClusterOptions>>().Value.ServiceId);
        return services.GetServices<IConfigurationValidator>().OfType<ProviderValidator>()
            .Select(provider => $"{provider.Prefix}{service}/").Append(CoordinationProviderOptions.PrefixDefault);
    }

    private static StoreReply Refuse(StatusCode code, string reason) =>
        StoreReply.Of(StoreOutcome.Ended) with { Code = (int)code, Detail = $"coordination: {reason}" };

    private async Task InvokeStoreAsync(IIncomingGrainCallContext context)
    {
        var arguments = Enumerable.Range(0, context.Request.GetArgumentCount()).Select(context.Request.GetArgument);
        StoreReply? refusal;
        try
        {
            // The call must continue on the grain's scheduler.
            refusal = arguments.OfType<StoreCall>().FirstOrDefault() switch
            {
                null => null,
                var call when context.MethodName == nameof(IStoreGrain.SendAsync) => CheckStream(call),
                { Messages: [{ } message] } call => await CheckAsync((IStoreGrain)context.Grain, call, message).ConfigureAwait(true),
                _ => Refuse(StatusCode.Internal, "the request must have one message"),
            };
        }
        catch (InvalidProtocolBufferException damage)
        {
            refusal = Refuse(StatusCode.Internal, $"the request cannot be read: {damage.Message}");
        }

        if (refusal is null)
        {
            await context.Invoke().ConfigureAwait(true);
        }
        else
        {
            context.Result = refusal;
        }
    }

    /// <summary>
    /// A stream keeps the method of its first call, whatever later calls name. So each message is read as a request of both methods that
    /// have keys. The requests of the three methods do not share a field with keys.
    /// </summary>
    private StoreReply? CheckStream(StoreCall call) =>
        call.Method is "/etcdserverpb.Watch/Watch" or "/etcdserverpb.Lease/LeaseKeepAlive" or "/coordination.v1.LockStreams/Attach"
            ? call.Messages.Select(CheckMessage).OfType<StoreReply>().FirstOrDefault()
            : MethodDenied;

    private StoreReply? CheckMessage(byte[] message) =>
        Check(WatchRequest.Parser.ParseFrom(message).CreateRequest) ?? Check(LockStreamRequest.Parser.ParseFrom(message));

    /// <summary>Allows only the methods of <see cref="CoordinationClient"/>, so that new methods of the server are closed.</summary>
    private async ValueTask<StoreReply?> CheckAsync(IStoreGrain grain, StoreCall call, byte[] message) => call.Method switch
    {
        "/etcdserverpb.KV/Range" => Check(RangeRequest.Parser.ParseFrom(message)),
        "/etcdserverpb.KV/Put" => Check(PutRequest.Parser.ParseFrom(message)),
        "/etcdserverpb.KV/DeleteRange" => Check(DeleteRangeRequest.Parser.ParseFrom(message)),
        "/etcdserverpb.KV/Txn" => Check(TxnRequest.Parser.ParseFrom(message)),
        "/coordination.v1.Batches/Write" =>
            WriteBatchRequest.Parser.ParseFrom(message).Writes.Any(_keys.Value.AreUsedBy) ? BatchDenied : null,
        "/etcdserverpb.Lease/LeaseRevoke" =>
            await CheckLeaseAsync(grain, call, LeaseRevokeRequest.Parser.ParseFrom(message).ID).ConfigureAwait(false),
        TimeToLive when LeaseTimeToLiveRequest.Parser.ParseFrom(message) is { Keys: true } request =>
            await CheckLeaseAsync(grain, call, request.ID).ConfigureAwait(false),
        TimeToLive or "/etcdserverpb.Lease/LeaseGrant" or "/etcdserverpb.Lease/LeaseLeases" or "/etcdserverpb.KV/Compact"
            or "/etcdserverpb.Auth/Authenticate" or "/etcdserverpb.Cluster/MemberList" or "/etcdserverpb.Maintenance/Status"
            or "/coordination.v1.Partitions/ListPartitions" or "/coordination.v1.Partitions/ListRoutes"
            or "/coordination.v1.Partitions/GetSelfCompaction" => null,
        _ => MethodDenied,
    };

    private StoreReply? Check(IMessage? request) => _keys.Value.AreUsedBy(request) ? KeysDenied : null;

    private async Task<StoreReply?> CheckLeaseAsync(IStoreGrain grain, StoreCall call, long lease)
    {
        var request = new LeaseTimeToLiveRequest { ID = lease, Keys = true };
        var reply = await grain.ReadAsync(call with { Method = TimeToLive, Messages = [request.ToByteArray()] }).ConfigureAwait(false);
        return reply.Outcome != StoreOutcome.Done ? reply
            : LeaseTimeToLiveResponse.Parser.ParseFrom(reply.Messages[0]).Keys.Any(_keys.Value.Contains) ? KeysDenied
            : null;
    }
}
