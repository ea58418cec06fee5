using Coordination.Api.Access;
using Coordination.Api.Applications;

namespace Coordination.Api.Admission;

/// <summary>Charges the waits of the v2 API and of Consul's API to their application, like waiting calls. Thread-safe.</summary>
internal sealed class HttpWaits(ApplicationAccounts accounts, UserLimits limits)
{
    /// <summary>Charges a request until it ends. An eviction of the application aborts it.</summary>
    /// <exception cref="Grpc.Core.RpcException">The application is evicted, or has used up its budget.</exception>
    public void Charge(HttpContext http, Caller caller)
    {
        var account = new StreamAccount(accounts, limits, caller, http.Connection.RemoteIpAddress);
        http.Response.RegisterForDispose(account);
        account.OpenHttpWait();
        http.Response.RegisterForDispose(account.Evicted.Register(http.Abort));
    }
}
