using Coordination.Partitioning.Access;
using Coordination.StateMachine.Access;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Mvcc.Index;

namespace Coordination.Api.Access;

/// <summary>
/// Ends a stream whose user was deleted, got a new password, or may no longer read what the stream sends. An expired token does not end
/// it, because a stream has no way to send a new one. Only the writer of the stream uses it.
/// </summary>
internal sealed class StreamAccess(AccessControl access, string user)
{
    /// <summary>Null for the member's own streams before the user root exists.</summary>
    private readonly ulong? _since = access.Rules.FindUser(user)?.Since;
    private AccessRules? _checked;

    /// <summary>Checks the user before a message is sent. It costs one comparison unless users or roles have changed.</summary>
    /// <param name="findRanges">Returns the ranges that the stream reads; null if other calls check them.</param>
    /// <exception cref="Grpc.Core.RpcException">The stream must end.</exception>
    public void Check(Func<IEnumerable<KeyRange>>? findRanges = null)
    {
        var rules = access.Rules;
        if (rules != _checked && rules.Status.IsEnabled && !IsAllowed(rules, findRanges?.Invoke() ?? []))
        {
            throw EtcdErrors.Refuse(EtcdErrors.AccessWithdrawn);
        }

        _checked = rules;
    }

    private bool IsAllowed(AccessRules rules, IEnumerable<KeyRange> ranges)
    {
        var caller = new CommandCaller(user, rules.Status.Changes);
        return (_since is null || rules.FindUser(user)?.Since == _since) && rules.FindApplication(user) is not { IsEvicted: true }
            && ranges.All(range => rules.CheckRead(caller, range) == ApplyError.None);
    }
}
