namespace Coordination.Proxy.Tests.Traffic;

public sealed class HangTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly ServiceTraffic _service = new();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_slow_success_excuses_cancellations_only_while_the_service_serves(bool serves)
    {
        var last = _service.Judge(CallOutcome.Success, isSubscription: false, 6 * Second, 6 * Second);

        for (var at = 11; at < 22; at++)
        {
            _service.Count(isFailed: !serves);
            last = _service.Judge(CallOutcome.Abandoned, isSubscription: false, 5 * Second, at * Second);
        }

        Assert.Equal(serves ? CallOutcome.Abandoned : CallOutcome.Hung, last);
    }

    [Theory]
    [InlineData(2, false, true)]
    [InlineData(2, true, false)]
    [InlineData(0.2, false, false)]
    public void Short_timeouts_eject_the_owner_of_a_key_if_it_serves_nothing(double timeout, bool serves, bool isEjected)
    {
        var (state, rule, now) = (new InstanceState(), new EjectionRule(3, [new InstanceState()]), TimeSpan.Zero);

        for (var call = 1; call <= 22; call++)
        {
            var (began, outcome) = (now, serves && call % 5 == 0 ? CallOutcome.Success : CallOutcome.Abandoned);
            state.Begin(_service, began);
            now += timeout * Second;
            state.Count(state.End(outcome, _service, began, now - began, now), rule, _service, now);
        }

        Assert.Equal(isEjected, state.IsEjected(now));
    }
}
