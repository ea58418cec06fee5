using System.Collections.Concurrent;
using System.Text;
using Coordination.Api.Access;
using Coordination.Api.Admission;
using Coordination.Api.Calls;
using Coordination.Partitioning.Memory;
using Coordination.Partitioning.Requests;
using Coordination.Protocol.Etcd;

namespace Coordination.Api.Local;

/// <summary>
/// The methods by their paths, for callers within this process: those of one message in and one out, and those with streams of messages
/// both ways. Filled when methods are bound, which is before anything is served.
/// </summary>
internal sealed class LocalMethods(ClientMemory memory)
{
    private static readonly byte[] RegistryPrefix = Encoding.UTF8.GetBytes(Coordination.Recipes.ServiceRegistry.PrefixDefault);

    private readonly ConcurrentDictionary<string, Delegate> _methods = new(StringComparer.Ordinal);

    /// <summary>Adds a method of one message in and one out.</summary>
    public void Add<TRequest, TResponse>(string path, Func<TRequest, Caller, ValueTask<TResponse>> method) => _methods[path] = method;

    /// <summary>Adds a method with streams.</summary>
    public void AddStream<TRequest, TResponse>(string path, LocalStreamMethod<TRequest, TResponse> method) => _methods[path] = method;

    /// <summary>Calls the unary method of a path.</summary>
    /// <exception cref="Grpc.Core.RpcException">The path is unknown, or the request was refused.</exception>
    public async Task<TResponse> CallAsync<TRequest, TResponse>(string path, TRequest request, Caller caller)
    {
        // A recipe works on the ticket of the call that it serves.
        var call = CallMemory.Current;
        using var own = call is null ? new Ticket(memory, CallPolicies.OwnProcess, Entrance.Local) : null;
        if (own?.TryOpen() == false)
        {
            throw EtcdErrors.Refuse(EtcdErrors.TooManyRequests);
        }

        own?.Enter();
        try
        {
            // Recipes collect the pages of a range, and discard what they have read otherwise.
            if (request is not RangeRequest { Revision: > 0, Limit: > 0, KeysOnly: false, SortTarget: RangeRequest.Types.SortTarget.Key })
            {
                call?.ReuseResults();
            }

            var response = await ((Func<TRequest, Caller, ValueTask<TResponse>>)Get(path))(request, caller).ConfigureAwait(false);
            if (response is RangeResponse { Kvs: [var first, ..] keys } && first.Key.Span.StartsWith(RegistryPrefix))
            {
                // The fields of an instance become objects, first of the recipe and then of the response.
                call?.Take(3 * keys.Sum(static key => Cost.OfFields(key.Value.Span)));
            }

            return response;
        }
        catch (RefusedException refused) when (call is not null && refused.Refusal == MemoryRefusals.Busy)
        {
            // The recipe would retry while it holds its earlier pages. Its caller retries instead.
            throw EtcdErrors.Refuse(refused.Refusal with { Kind = RefusalKind.ResourceExhausted });
        }
        catch (RefusedException refused)
        {
            throw EtcdErrors.Refuse(refused.Refusal);
        }
    }

    /// <summary>Returns the streaming method of a path.</summary>
    /// <exception cref="Grpc.Core.RpcException">The path is unknown.</exception>
    public LocalStreamMethod<TRequest, TResponse> GetStream<TRequest, TResponse>(string path) =>
        (LocalStreamMethod<TRequest, TResponse>)Get(path);

    private Delegate Get(string path) =>
        _methods.TryGetValue(path, out var method) ? method : throw EtcdErrors.Refuse(UnknownCalls.Describe(path));
}
