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

    /// <summary>Records a new holder, until <see cref="Leave"/>. Returns false if the holder has already noticed its loss.</summary>
    /// <remarks>
    /// The holders are asked after all of them were recorded, and a loss is final. So two holders that both deny a loss have held the lock
    /// at the same time, however late their answers arrive.
    /// </remarks>
    public async Task<bool> Enter(long token, Func<Task<bool>> isLost)
    {
        var holder = new Holder(token, DateTime.UtcNow, isLost);
        Holder[] earlier;
        long greatestToken;
        lock (_gate)
        {
            (earlier, greatestToken) = ([.. _holders], _greatestToken);
            _holders.Add(holder);
        }

        // A process that was delayed after its acquisition would not use the resource.
        if (await isLost())
        {
            return false;
        }

        foreach (var other in earlier)
        {
            if (!await other.IsLost() && IsRecorded(other) && IsRecorded(holder))
            {
                journal.Violated($"{name}: {token} and {other.Token} both hold it");
            }
        }

        if (token <= greatestToken)
        {
            journal.Violated($"{name}: the fencing token {token} follows {greatestToken}");
        }

        lock (_gate)
        {
            _greatestToken = Math.Max(_greatestToken, token);
            _uses++;
        }

        return true;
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

    private bool IsRecorded(Holder holder)
    {
        lock (_gate)
        {
            return _holders.Contains(holder);
        }
    }

    private sealed record Holder(long Token, DateTime Since, Func<Task<bool>> IsLost);
}
