using Grpc.Core;

namespace Coordination.Api.Calls;

/// <summary>One of etcd's errors, with the cause that its text cannot name.</summary>
internal sealed class ExplainedException(Status status, string cause) : RpcException(status)
{
    public string Cause => cause;
}
