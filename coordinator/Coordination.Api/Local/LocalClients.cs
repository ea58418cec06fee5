using System.Collections.Concurrent;
using Coordination.Api.Access;
using Coordination.Api.Applications;
using Coordination.Api.Audit;
using Coordination.Api.Calls;
using Coordination.Api.Watching;
using Coordination.Client;
using Coordination.Partitioning.Access;
using Coordination.Partitioning.Memory;
using Caller = Coordination.Api.Access.Caller;

namespace Coordination.Api.Local;

/// <summary>Provides clients whose calls stay in this process, one for each user. Thread-safe.</summary>
internal sealed class LocalClients(
    LocalMethods methods, WatchService watches, LeaderMonitor leaders, AccessControl access, AuditLog audit, ClientMemory memory,
    KeyUses uses)
{
    private readonly ConcurrentDictionary<string, CoordinationClient> _clients = new(StringComparer.Ordinal);

    /// <summary>Gets the client for callers without a user.</summary>
    public CoordinationClient Anonymous { get => field ??= Create(new Caller(access, null)); }

    /// <summary>Returns the client of an identified user.</summary>
    public CoordinationClient Get(string user)
    {
        if (_clients.TryGetValue(user, out var known))
        {
            return known;
        }

        // Drop the clients of deleted users. Some sites create a user for each job.
        foreach (var deleted in _clients.Keys.Where(name => access.Rules.FindUser(name) is null))
        {
            _clients.TryRemove(deleted, out _);
        }

        return _clients.GetOrAdd(user, name => Create(new Caller(access, name)));
    }

    /// <summary>Returns what carries the calls of a client that the caller creates.</summary>
    public LocalCalls CreateCalls(string user) => new(methods, watches, leaders, new Caller(access, user), audit);

    private CoordinationClient Create(Caller caller) => new LocalCalls(methods, watches, leaders, caller, audit) { Uses = uses }
        .CreateClient(() => new FeedMemory(memory, CallMemory.Current));
}
