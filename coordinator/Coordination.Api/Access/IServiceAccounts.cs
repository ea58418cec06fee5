namespace Coordination.Api.Access;

/// <summary>Verifies the service account tokens that pods send as their password. Thread-safe.</summary>
internal interface IServiceAccounts
{
    /// <summary>Returns the account as <c>NAMESPACE/NAME</c>; null if the password is not a valid token.</summary>
    /// <exception cref="Grpc.Core.RpcException">The token cannot be verified now.</exception>
    ValueTask<string?> FindAsync(string user, string password);

    /// <summary>Logs that a user lacks the grant for an account. The client only learns that its sign-in has failed.</summary>
    void OnNotGranted(string user, string account);
}
