namespace Coordination.Proxy;

/// <summary>How an attempt counts for a rollout.</summary>
internal enum AttemptResult
{
    Succeeded,

    /// <summary>A status from 400 to 499, a corresponding gRPC code, or a missing response that the client may have caused.</summary>
    ClientError,

    /// <summary>A status from 500 on, a corresponding gRPC code, or a missing or broken response.</summary>
    Failed,
}
