namespace Coordination.Discovery;

/// <summary>What a member knows about an instance that it checks. Used only by the loop of the <see cref="CheckRunner"/>.</summary>
internal sealed class CheckedInstance(ServiceInstance instance, ScheduledCheck[] checks, bool isConfirmation)
{
    /// <summary>Gets the registration, whose health is compared with the results.</summary>
    public ServiceInstance Instance { get; private set; } = instance;

    public ScheduledCheck[] Checks { get; } = checks;

    public IEnumerable<CheckTarget> Targets => Checks.Select(static check => check.Target);

    /// <summary>Gets a value that indicates whether another member is responsible, and this one confirms that the instance fails.</summary>
    public bool IsConfirmation { get; } = isConfirmation;

    /// <summary>Gets or sets the pending change of the registration. It returns the new one, or null if it failed.</summary>
    public Task<ServiceInstance?>? Writing { get; set; }

    /// <summary>Gets a value that indicates whether a check has a result.</summary>
    public bool HasResult => Array.Exists(Checks, static check => check.Last is not null);

    /// <summary>Gets a value that indicates whether the last probe of a check got no reply.</summary>
    public bool IsSilent => Array.Exists(Checks, static check => check.Last is { IsSilent: true });

    /// <summary>Gets a value that indicates whether the registration says that clients can use the instance.</summary>
    public bool IsRegisteredAsUsable { get; private set; } = instance.Health < InstanceHealth.Critical;

    /// <summary>Gets the health and note to register; null if no check has news.</summary>
    /// <remarks>It is stored, because each tick looks at all instances, and few of them have changed.</remarks>
    public ProbeResult? News { get; private set; }

    /// <summary>Sets the registration, unless a newer one is known.</summary>
    public void Update(ServiceInstance registered)
    {
        if (registered.Revision >= Instance.Revision)
        {
            Instance = registered;
            IsRegisteredAsUsable = registered.Health < InstanceHealth.Critical;
            News = FindNews();
        }
    }

    /// <summary>Ends the pending change with the new registration. After a failure (null), more checks decide again.</summary>
    public void EndWriting(ServiceInstance? registered)
    {
        Writing = null;
        if (registered is null)
        {
            Array.ForEach(Checks, static check => (check.Last, check.Streak) = (null, 0));
            News = null;
        }
        else if (registered.Revision > Instance.Revision)
        {
            Update(registered);
        }
    }

    /// <summary>Begins to count checks without a reply again.</summary>
    public void ForgetSilence()
    {
        if (IsSilent)
        {
            Array.ForEach(Checks, static check => check.Streak = check.Last is { IsSilent: true } ? 0 : check.Streak);
            News = FindNews();
        }
    }

    public void Add(ScheduledCheck check, ProbeResult result)
    {
        check.Streak = check.Last?.Health == result.Health ? check.Streak + 1 : 1;
        check.Last = result;
        check.HasPassed |= result.Health < InstanceHealth.Critical;
        News = FindNews();
    }

    private ProbeResult? FindNews()
    {
        var results = CheckResults.Split(Instance, Checks.Length);
        var (hasNews, hasHealth) = (false, false);
        foreach (var (place, check) in Checks.Index())
        {
            if (check.FindNews(results[place], IsConfirmation) is { } news)
            {
                results[place] = news with { Health = news.Health ?? results[place].Health };
                (hasNews, hasHealth) = (true, hasHealth || news.Health is not null);
            }
        }

        return !hasNews ? null : hasHealth ? CheckResults.Join(results) : CheckResults.Join(results) with { Health = null };
    }
}
