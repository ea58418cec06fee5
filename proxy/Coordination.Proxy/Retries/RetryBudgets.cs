using System.Runtime.CompilerServices;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>The retry budget of each service. It covers retries and hedged requests. Any thread.</summary>
internal sealed class RetryBudgets(TimeProvider time)
{
    private readonly ConditionalWeakTable<ClusterState, RetryBudget> _budgets = [];

    public RetryBudget Of(ClusterState cluster) =>
        _budgets.GetValue(cluster, _ => new RetryBudget(RetryBudget.Share, RetryBudget.PerSecond, time));
}
