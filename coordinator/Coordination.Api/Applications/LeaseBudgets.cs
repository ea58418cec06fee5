using Coordination.Api.Access;
using Coordination.Api.Requests;
using Coordination.Applications;
using Coordination.Partitioning.Members;
using Coordination.Partitioning.Requests;
using Coordination.Replication.Proposals;
using Coordination.StateMachine.Applications;
using Coordination.StateMachine.Commands;

namespace Coordination.Api.Applications;

/// <summary>Grants leases, with their application as the owner once all members can store that. Thread-safe.</summary>
internal sealed class LeaseBudgets(LocalPartition home, ApplicationAccounts accounts, ClusterMembers members)
{
    /// <exception cref="RefusedException">The budget is used up, or the command was not applied.</exception>
    public ValueTask<ProposalOutcome> GrantAsync(LeaseGrantCommand grant, Caller caller, bool isForSession) =>
        accounts.FindApplication(caller.User) is { } application && members.CanOwnLeases()
            ? GrantAsync(grant, caller, application, isForSession)
            : home.ExecuteAsync(grant, caller);

    /// <summary>Sessions get a reserve of 25%, so that an application with a full cache can still lock and register.</summary>
    private static long LimitOf(StoredApplication application, bool isForSession = false)
    {
        var limit = application.FindLimit(BudgetKind.Leases) ?? long.MaxValue;
        return isForSession ? limit + Math.Min(limit / 4, long.MaxValue - limit) : limit;
    }

    private async ValueTask<ProposalOutcome> GrantAsync(
        LeaseGrantCommand grant, Caller caller, StoredApplication application, bool isForSession)
    {
        caller.Identify();
        var used = home.Replica.CountLeases(application.Name);
        await accounts.Get(application).NewLeases.WaitAsync(used, application.FindLimit(BudgetKind.Leases)).ConfigureAwait(false);

        // This check keeps a flood of refused grants out of the log.
        if (IsFull(application, isForSession))
        {
            // This replica may lack a revocation, or a raised budget.
            await home.ReadAsync().ConfigureAwait(false);
            application = accounts.FindApplication(caller.User) ?? application;
            if (IsFull(application, isForSession))
            {
                throw Refuse(application);
            }
        }

        try
        {
            var owned = grant with { Owner = new LeaseOwner(application.Name, LimitOf(application, isForSession)) };
            return await home.ExecuteAsync(owned, caller).ConfigureAwait(false);
        }
        catch (RefusedException refusal) when (refusal.Refusal == Refusals.TooManyLeases)
        {
            throw Refuse(application);
        }
    }

    private bool IsFull(StoredApplication application, bool isForSession) =>
        home.Replica.CountLeases(application.Name) >= LimitOf(application, isForSession);

    private RefusedException Refuse(StoredApplication application) =>
        new(accounts.Get(application).Refuse(new Budget(BudgetKind.Leases, LimitOf(application)), "revoke leases or end sessions"));
}
