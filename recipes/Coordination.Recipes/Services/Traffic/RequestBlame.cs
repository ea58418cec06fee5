namespace Coordination.Recipes;

/// <summary>A request that two instances leave unanswered is itself at fault, so its attempts must eject none. One request.</summary>
internal struct RequestBlame
{
    private InstanceState? _first;
    private bool _isAtFault;

    /// <summary>Returns the outcome of an attempt as it counts for its instance.</summary>
    public CallOutcome Judge(InstanceState instance, CallOutcome outcome)
    {
        if (outcome != CallOutcome.Unanswered)
        {
            return outcome;
        }

        if (!_isAtFault && (_first ??= instance) != instance)
        {
            _isAtFault = true;
            _first.RetractOutage();
        }

        return _isAtFault ? CallOutcome.Unknown : outcome;
    }
}
