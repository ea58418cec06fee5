using Coordination.Replication;

namespace Coordination.Partitioning.Requests;

/// <summary>Ends a request that was refused.</summary>
internal sealed class RefusedException(Refusal refusal) : Exception(refusal.Text), IExpectedFailure
{
    public Refusal Refusal => refusal;
}
