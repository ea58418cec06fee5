namespace Coordination.Recipes;

/// <summary>What one attempt shows about its instance. Load balancing, ejection, rollouts and the health verdict all use it.</summary>
internal enum CallOutcome
{
    /// <summary>The attempt ended for a reason of the caller or its machine.</summary>
    Unknown,

    Success,

    /// <summary>A status from 400 to 499, or a corresponding gRPC status.</summary>
    ClientError,

    /// <summary>The caller cancelled before the response began.</summary>
    Abandoned,

    /// <summary>The caller cancelled after a wait that is too long for the service; see <see cref="ServiceTraffic.Judge"/>.</summary>
    Hung,

    /// <summary>A status of 500 or above, a corresponding gRPC status, or a response that broke off.</summary>
    ServerError,

    /// <summary>The connection broke or a timeout expired before the response began.</summary>
    Unanswered,

    /// <summary>No connection was made, so nothing was sent.</summary>
    Unreachable,
}
