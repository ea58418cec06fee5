using Coordination.Protocol.V1;
using Grpc.Core;

namespace Coordination.Ctl.Applications;

/// <summary>Calls the Budgets service. A result is null if the server is an etcd, or of a release without budgets.</summary>
internal sealed class BudgetCalls(Accounts accounts)
{
    /// <param name="application">The application; empty for all.</param>
    public Task<ListUsageResponse?> FindUsageAsync(string application) =>
        FindAsync((budgets, call) => budgets.ListUsageAsync(new() { Application = application }, call));

    public Task<ListUsageResponse?> FindCredentialsAsync(string application) =>
        FindAsync((budgets, call) => budgets.ListUsageAsync(new() { Application = application, WithCredentials = true }, call));

    public async Task<IReadOnlyList<long>?> FindLeasesAsync(string application) =>
        (await FindAsync((budgets, call) => budgets.ListOwnedLeasesAsync(new() { Application = application }, call)))?.LeaseIds;

    private async Task<T?> FindAsync<T>(Func<Budgets.BudgetsClient, CallOptions, AsyncUnaryCall<T>> call)
        where T : class
    {
        try
        {
            return await accounts.CallServerAsync((server, options) => call(new Budgets.BudgetsClient(server.Calls), options));
        }
        catch (RpcException unknown) when (unknown.StatusCode == StatusCode.Unimplemented)
        {
            return null;
        }
    }
}
