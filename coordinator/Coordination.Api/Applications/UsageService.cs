using System.Diagnostics;
using Coordination.Api.Access;
using Coordination.Api.Administration;
using Coordination.Api.Requests;
using Coordination.Applications;
using Coordination.Partitioning.Requests;
using Coordination.Partitioning.Stores;
using Coordination.Protocol.V1;
using Coordination.Replication.Hosting;
using Coordination.StateMachine.Applications;
using static Coordination.Api.Applications.ApplicationAccount;

namespace Coordination.Api.Applications;

/// <summary>The service <c>coordination.v1.Budgets</c>. Thread-safe.</summary>
internal sealed class UsageService(
    LocalPartition home, ApplicationReplicas replicas, ApplicationAccounts accounts, RecentWrites recent, OtherMembers others,
    PartitionHost host, EtcdServiceOptions options)
{
    /// <summary>The budgets that members enforce. Proxies enforce that for routes.</summary>
    public static readonly BudgetKind[] Kinds =
        [BudgetKind.Leases, BudgetKind.Bytes, BudgetKind.History, BudgetKind.Streams, BudgetKind.Watches];

    /// <summary>The memory for an id in a growing list and in the response.</summary>
    private const int LeaseIdBytes = 24;

    private readonly long _started = Stopwatch.GetTimestamp();

    public async ValueTask<ListUsageResponse> ListAsync(ListUsageRequest request, Caller caller)
    {
        if (caller.Identify() is not null && caller.Application is { } own && (request.Application is "" || request.Application == own))
        {
            request.Application = own;
        }
        else
        {
            caller.CheckRoot();
        }

        await home.ReadAsync().ConfigureAwait(false);
        var asking = others.CallAsync(PartitionCallKind.ApplicationUsage, request, ListUsageResponse.Parser);
        var response = ListOwn(request);
        var byName = response.Applications.ToDictionary(static application => application.Name, StringComparer.Ordinal);
        foreach (var (member, answer) in await asking.ConfigureAwait(false))
        {
            if (answer is null || (request.WithCredentials && answer.ObservedMilliseconds == 0))
            {
                response.OtherMembers.Add(member);
                continue;
            }

            response.CapacityBytes = Math.Min(response.CapacityBytes, answer.CapacityBytes);
            response.ObservedMilliseconds = Math.Min(response.ObservedMilliseconds, answer.ObservedMilliseconds);
            foreach (var other in answer.Applications.Where(other => byName.ContainsKey(other.Name)))
            {
                Merge(byName[other.Name], other);
            }
        }

        return response;
    }

    /// <summary>Returns the usage on this member. It visits all keys of the applications.</summary>
    public ListUsageResponse ListOwn(ListUsageRequest request) => new()
    {
        CapacityBytes = Math.Min(host.StateMemoryBytesMax, options.QuotaBytes ?? long.MaxValue),
        ObservedMilliseconds = request.WithCredentials ? 1 + (long)Stopwatch.GetElapsedTime(_started).TotalMilliseconds : 0,
        Applications =
        {
            accounts.Applications.Values.Where(application => request.Application.Length == 0 || application.Name == request.Application)
                .OrderBy(static application => application.Name, StringComparer.Ordinal)
                .Select(application => Describe(application, request.WithCredentials)),
        },
    };

    public async ValueTask<ListOwnedLeasesResponse> ListLeasesAsync(ListOwnedLeasesRequest request)
    {
        await home.ReadAsync().ConfigureAwait(false);
        var name = request.Application;
        var ids = await home.ListAsync(
            state => state.MeasureLeases() with { Bytes = state.CountLeases(name) * LeaseIdBytes }, state => state.ListLeases(name))
            .ConfigureAwait(false);
        return new ListOwnedLeasesResponse { LeaseIds = { ids } };
    }

    /// <summary>Returns the usage of a budget on this member.</summary>
    public long Measure(StoredApplication application, BudgetKind kind) => kind switch
    {
        BudgetKind.Leases => home.Replica.CountLeases(application.Name),
        BudgetKind.Bytes => replicas.Measure(application).All,
        BudgetKind.History => recent.Count(application),
        BudgetKind.Streams => Math.Max(
            accounts.Get(application).CountOpen(Pool.Streams), accounts.Get(application).CountOpen(Pool.RenewalStreams)),
        _ => accounts.Get(application).CountOpen(Pool.Watches),
    };

    private static void Merge(ApplicationUsage sum, ApplicationUsage other)
    {
        sum.Requests += other.Requests;
        foreach (var (own, added) in sum.Budgets.Join(other.Budgets, static one => one.Name, static one => one.Name, ValueTuple.Create))
        {
            own.Used = Math.Max(own.Used, added.Used);
            own.Refusals += added.Refusals;
        }

        var pairs = sum.Credentials.Join(other.Credentials, static one => one.User, static one => one.User, ValueTuple.Create);
        foreach (var (own, added) in pairs)
        {
            var clients = own.Clients.Concat(added.Clients).ToLookup(static client => client.Address);
            own.Clients.Clear();
            own.Clients.AddRange(clients.Select(static same => new CredentialClient
            {
                Address = same.Key,
                Streams = same.Sum(static client => client.Streams),
                IdleMilliseconds = same.Min(static client => client.IdleMilliseconds),
            }));
        }
    }

    private ApplicationUsage Describe(StoredApplication application, bool withCredentials) => new()
    {
        Name = application.Name,
        Evicted = application.IsEvicted,
        Requests = accounts.Get(application).Requests,
        Budgets =
        {
            Kinds.Select(kind => new BudgetUsage
            {
                Name = Budget.NameOf(kind),
                Limited = application.FindLimit(kind) is not null,
                Limit = application.FindLimit(kind) ?? 0,
                Used = Measure(application, kind),
                Refusals = accounts.Get(application).CountRefusals(kind),
            }),
        },
        Credentials =
        {
            (withCredentials ? home.Replica.View.Access.Credentials[application.Name] : []).Select(user => new CredentialUsage
            {
                User = user.Name,
                HasPassword = user.PasswordHash is not null,
                Clients = { accounts.Get(application).Clients.List(user.Name) },
            }),
        },
    };
}
