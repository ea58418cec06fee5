namespace Coordination.Site.Tests.Applications;

/// <summary>A resource that a lock or an election protects. It reports two holders, and fencing tokens that do not grow.</summary>
internal sealed class FencedResource(string name, Journal journal)
{
    private readonly Lock _gate = new();
    private readonly List<Holder> _holders = [];
    private long _greatestToken;
    private int _uses;

    public string Name => name;

    /// <summary>Gets the number of holders so far.</summary>
    public int Uses => Volatile.Read(ref _uses);

    /// <summary>Records a new holder, until <see cref="Leave"/>.</summary>
    public void Enter(long token, Func<bool> isLost)
    {
        List<string> violations = [];
        lock (_gate)
        {
            // A process that was delayed after its acquisition would not use the resource.
            if (isLost())
            {
                return;
            }

            violations.AddRange(_holders.Where(static other => !other.IsLost()).Select(other => $"{token} and {other.Token} both hold it"));
            if (token <= _greatestToken)
            {
                violations.Add($"the fencing token {token} follows {_greatestToken}");
            }

            _greatestToken = Math.Max(_greatestToken, token);
            _holders.Add(new Holder(token, DateTime.UtcNow, isLost));
            _uses++;
        }

        violations.ForEach(violation => journal.Violated($"{name}: {violation}"));
    }

    public void Leave(long token)
    {
        lock (_gate)
        {
            _holders.RemoveAll(holder => holder.Token == token);
        }
    }

    /// <summary>Accepts that the store forgets the holders since a time. Only their tokens keep them from the resource then.</summary>
    public void MayLose(DateTime since)
    {
        lock (_gate)
        {
            _holders.RemoveAll(holder => holder.Since >= since);
        }
    }

    private sealed record Holder(long Token, DateTime Since, Func<bool> IsLost);
}
