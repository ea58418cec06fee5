using Coordination.Faults.Tests.Members;
using Coordination.Linearizability.Histories;
using Coordination.Linearizability.Store;

namespace Coordination.Faults.Tests.Load;

/// <summary>
/// Sends requests and records their results. A request counts as refused only if the server certainly did not execute it. After any other
/// error, the request may have taken effect or may still do so.
/// </summary>
public sealed class StoreClient(int number, StoreRecorder history, WriteProgress progress)
{
    // The last one is the client library's error for a connection that could not be established, so nothing was sent.
    private static readonly HashSet<string> Refusals =
    [
        "etcdserver: too many requests", "etcdserver: requested lease not found", "etcdserver: lease already exists",
        "coordination: the server's disk is stalled; use another member",
        "coordination: the server lags behind because its disk is full; use another member",
        "coordination: the server's disk is full; free some space, and try again", "Error connecting to subchannel.",
    ];

    /// <summary>Sends a request to a member. Returns the response, or null if none arrived.</summary>
    public async Task<StoreAnswer?> Send(TestMember member, StoreRequest request)
    {
        // Any member can serve a call of a grain, so no two of them are known to be in one session.
        var session = member.GrainCalls is null ? member.Session : $"grain.{Guid.NewGuid():N}";
        var pending = history.Begin(number, session, request);
        try
        {
            var answer = await Ask(member.GrainCalls ?? member.Calls, request);
            if (request is StoreRequest.Read { IsSerializable: true } && member.GrainCalls is null && member.Session != session)
            {
                // The member restarted during the request. It is unknown which process responded, so the state that it had to include is
                // unknown too.
                pending.Unknown();
                return null;
            }

            pending.Answered(answer);
            progress.Note(answer);
            return answer;
        }
        catch (RpcException error)
            when (Refusals.Contains(error.Status.Detail) || (member.GrainCalls is not null && IsNotSent(error)))
        {
            pending.Refused();
        }
        catch (RpcException)
        {
            pending.Unknown();
        }

        return null;
    }

    /// <summary>The client repeats writes after this failure, so the judge checks that they have had no effect.</summary>
    private static bool IsNotSent(RpcException error) =>
        error.Status.DebugException is HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError };

    private static async Task<StoreAnswer> Ask(MemberCalls calls, StoreRequest request)
    {
        switch (request)
        {
            case StoreRequest.Put put:
                return new StoreAnswer((await calls.Put(StoreMessages.Put(put))).Header.Revision, new StoreResult.Put());

            case StoreRequest.Delete delete:
                var deletion = await calls.Delete(StoreMessages.Delete(delete));
                return new StoreAnswer(deletion.Header.Revision, StoreMessages.Deleted(deletion));

            case StoreRequest.Read read:
                var range = await calls.Range(StoreMessages.Range(read));
                return new StoreAnswer(range.Header.Revision, StoreMessages.Found(range));

            case StoreRequest.Transaction transaction:
                var txn = await calls.Txn(StoreMessages.Txn(transaction));
                return new StoreAnswer(txn.Header.Revision, StoreMessages.Transacted(txn));

            case StoreRequest.Grant grant:
                var granted = await calls.Grant(grant.Lease, grant.TtlSeconds);
                return new StoreAnswer(granted.Header.Revision, new StoreResult.Leased());

            case StoreRequest.Revoke revoke:
                return new StoreAnswer((await calls.Revoke(revoke.Lease)).Header.Revision, new StoreResult.Leased());

            default:
                throw new ArgumentException($"No such request: {request}.", nameof(request));
        }
    }
}
