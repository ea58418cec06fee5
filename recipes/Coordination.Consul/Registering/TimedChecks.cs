namespace Coordination.Consul;

/// <summary>Writes the status of checks that have a timer.</summary>
internal static class TimedChecks
{
    /// <summary>Renews the timer of a check whose status is unchanged. Returns false if the caller must write the status.</summary>
    public static async Task<bool> TryRenewAsync(Registration known, string id, InstanceHealth status, Func<Check, LeaseId, Task> renew)
    {
        if (known.Checks.FirstOrDefault(check => check.Id == id && check.Status == status) is not { } same
            || known.FindTimer(same) is not { } timer)
        {
            return false;
        }

        try
        {
            await renew(same, timer.Lease);
            return true;
        }
        catch (LeaseNotFoundException)
        {
            // The check has expired or changed a moment ago.
            return false;
        }
    }

    /// <summary>Returns the registration with a new status; null if the check stays critical.</summary>
    /// <exception cref="ConsulException">The check does not exist, or has no timer.</exception>
    public static RegistrationDraft? SetStatus(Registration? current, string id, InstanceHealth status, string? output)
    {
        var check = current?.Section?.Checks.FirstOrDefault(check => check.Id == id && check.TtlSeconds > 0)
            ?? throw CatalogCopy.UnknownCheck(id);
        var staysCritical = status == InstanceHealth.Critical && check is { Status: InstanceHealth.Critical, Output: not null };
        return staysCritical
            ? null
            : RegistrationDraft.Find(current)?.WithChanged(check with { Status = status, Output = CheckReader.Shorten(output ?? "") });
    }
}
