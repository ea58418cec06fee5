using System.Text;
using Coordination.Rollouts;
using Coordination.WebConsole.Api;
using Coordination.WebConsole.Keys;
using Coordination.WebConsole.Sessions;

namespace Coordination.WebConsole.Proxies;

/// <summary>Reads and changes the keys of rollouts; see docs/reference/registry-layout.md.</summary>
internal sealed class RolloutApi(EtcdApi etcd, Session session)
{
    private const int RolloutsMax = 1_000;
    private const int Aborted = 10;

    /// <summary>Returns the rollouts that the user may read, by service.</summary>
    public async Task<IReadOnlyList<(string Service, Rollout Rollout)>> ListAsync(CancellationToken cancellationToken)
    {
        var range = KeyRange.Prefix(RolloutKeys.Default.Prefix);
        var keys = session.CanRead(range) ? (await etcd.RangeAsync(range, RolloutsMax, cancellationToken: cancellationToken)).Kvs : [];
        return
        [
            .. from key in keys
               let rollout = Rollout.Find(key.Value)
               where rollout is not null
               select (Encoding.UTF8.GetString(key.Key)[RolloutKeys.Default.Prefix.Length..], rollout),
        ];
    }

    public bool CanChange(string service) => CanRead(service) && session.CanWrite(KeyOf(service)) && session.CanWrite(CountsOf(service));

    /// <summary>Returns the rollout of a service with its progress; null if it has none, or the user may not read it.</summary>
    public async Task<(Rollout Rollout, string Note)?> FindAsync(string service, CancellationToken cancellationToken)
    {
        if (!CanRead(service) || (await ReadAsync(service, cancellationToken)).Rollout is not { } rollout)
        {
            return null;
        }

        var counts = rollout.IsRunning ? (await etcd.RangeAsync(CountsOf(service), 0, cancellationToken: cancellationToken)).Kvs : [];
        return (rollout, rollout.Describe([.. counts.Select(static key => StepCounts.Find(key.Value)).OfType<StepCounts>()]));
    }

    /// <summary>Replaces the rollout that the user has seen. Proxies may have advanced it since.</summary>
    /// <param name="service">The service.</param>
    /// <param name="seen">The rollout that the user has seen; null for none.</param>
    /// <param name="change">Returns the next rollout for the current one; null to delete it.</param>
    /// <exception cref="ApiException">Another client has replaced the rollout, or the user may not change it.</exception>
    public async Task ChangeAsync(string service, Rollout? seen, Func<Rollout?, Rollout?> change)
    {
        for (var isDone = false; !isDone;)
        {
            var (revision, current) = await ReadAsync(service, default);
            if (current?.Id != seen?.Id)
            {
                throw new ApiException("Nothing was changed: another client has started or removed a rollout in the meantime.", Aborted);
            }

            isDone = change(current) is { } next
                ? await etcd.PutAsync([(KeyOf(service).Start, next.Write())], revision, CountsOf(service))
                : await etcd.DeleteAsync(KeyOf(service).Start, revision);
        }
    }

    private static KeyRange KeyOf(string service) => KeyRange.Single(Encoding.UTF8.GetBytes(RolloutKeys.Default.Prefix + service));

    private static KeyRange CountsOf(string service) => KeyRange.Prefix(RolloutKeys.Default.CountsOf(service));

    private bool CanRead(string service) => session.CanRead(KeyOf(service)) && session.CanRead(CountsOf(service));

    private async Task<(long Revision, Rollout? Rollout)> ReadAsync(string service, CancellationToken cancellationToken) =>
        (await etcd.RangeAsync(KeyOf(service), 1, cancellationToken: cancellationToken)).Kvs is [var key]
            ? (key.ModRevision, Rollout.Find(key.Value))
            : (0, null);
}
