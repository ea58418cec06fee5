using Coordination.Client;
using Coordination.Partitioning.Requests;
using Coordination.Recipes;
using Grpc.Core;

namespace Coordination.Api.Recipes;

/// <summary>What services have in common that carry out recipes for clients without the library.</summary>
internal static class RecipeCall
{
    /// <summary>The time to live of the lease for callers without one, as in etcd. It is not renewed.</summary>
    private static readonly TimeSpan OwnLeaseTimeToLive = TimeSpan.FromSeconds(60);

    /// <summary>Runs a recipe and converts its exceptions to statuses.</summary>
    /// <param name="recipe">The recipe.</param>
    /// <param name="lost">The status for a caller that has lost its lock or leadership.</param>
    public static async Task<T> RunAsync<T>(Func<Task<T>> recipe, Status lost)
    {
        try
        {
            return await recipe().ConfigureAwait(false);
        }
        catch (LockLostException)
        {
            throw EtcdErrors.Refuse(lost);
        }
        catch (CoordinationException failure)
        {
            throw EtcdErrors.Refuse(Of(failure));
        }
    }

    /// <summary>The lease that a caller names, or one for a caller that names none.</summary>
    public static async Task<LeaseId> GetLeaseAsync(CoordinationClient client, long lease, CancellationToken cancellationToken) =>
        lease != 0
            ? new LeaseId(lease)
            : (await client.Leases.GrantReservedAsync(OwnLeaseTimeToLive, cancellationToken).ConfigureAwait(false)).Id;

    /// <summary>The name of a recipe. etcd would take an empty one, whose keys are those of everything that begins with a slash.</summary>
    public static Key CheckName(ReadOnlyMemory<byte> name) => name.IsEmpty ? throw EtcdErrors.Refuse(EtcdErrors.KeyNotProvided) : name;

    /// <summary>
    /// Returns the error of a failed recipe. As in etcd, it has the text of the error that caused it, but not its code. etcd's clients
    /// recognize errors by their text, so it is that of the server, without what the library adds for people.
    /// </summary>
    private static Status Of(CoordinationException failure) => failure is OutcomeUnknownException or UnavailableException
        ? EtcdErrors.TimedOut
        : new Status(StatusCode.Unknown, (failure.InnerException as RpcException)?.Status.Detail ?? failure.Message);
}
