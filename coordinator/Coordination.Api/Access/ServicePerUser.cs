using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Coordination.Api.Local;
using Coordination.Client;
using Coordination.Partitioning.Access;

namespace Coordination.Api.Access;

/// <summary>
/// Provides a service that uses the client library, with one instance for each user. All calls of an instance are made for its user, so the
/// permissions of keys also apply to locks, registrations and the other recipes. Thread-safe.
/// </summary>
internal sealed class ServicePerUser<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TService>(
    IServiceProvider provider, TService anonymous, LocalClients clients)
    where TService : class
{
    private readonly ConditionalWeakTable<CoordinationClient, TService> _services = [];

    /// <summary>Returns the service for a caller.</summary>
    /// <exception cref="Grpc.Core.RpcException">The caller must sign in.</exception>
    public TService For(Caller caller) => caller.Identify() is { User: var user }
        ? _services.GetOrAdd(clients.Get(user), client => ActivatorUtilities.CreateInstance<TService>(provider, client))
        : anonymous;
}
