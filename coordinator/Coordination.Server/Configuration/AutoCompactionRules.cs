using System.Globalization;

namespace Coordination.Server.Configuration;

/// <summary>Reads the retention of automatic compaction, whose meaning depends on the mode.</summary>
internal static class AutoCompactionRules
{
    private static readonly AutoCompactionOptions Default = new(Period: null, Revisions: null);
    private static readonly AutoCompactionOptions Off = Default with { KeptWhenFull = null };

    public static AutoCompactionOptions Read(SettingValues values, ConfigurationReport report)
    {
        var retention = values.Get(StorageSettings.AutoCompactionRetention);
        if (retention.Length == 0)
        {
            return Default;
        }

        var isNumber = long.TryParse(retention, NumberStyles.None, CultureInfo.InvariantCulture, out var number);
        if (values.Get(StorageSettings.AutoCompactionMode) == "revision")
        {
            if (!isNumber)
            {
                report.Refuse(
                    $"{values.Describe(StorageSettings.AutoCompactionRetention)} must be a number of revisions with "
                    + "--auto-compaction-mode=revision; for a time use --auto-compaction-mode=periodic.");
            }

            return isNumber && number > 0 ? Default with { Revisions = number } : Off;
        }

        // A plain number means hours, as in etcd.
        var period = TimeSpan.Zero;
        var isPeriod = isNumber
            ? GoDuration.TryParse($"{retention}h", out period)
            : GoDuration.TryParse(retention, out period) && period >= TimeSpan.Zero;
        if (!isPeriod)
        {
            report.Refuse(
                $"{values.Describe(StorageSettings.AutoCompactionRetention)} must be a time such as 30m, or a number of hours, "
                + $"up to {GoDuration.MaxText}, with --auto-compaction-mode=periodic.");
        }

        return isPeriod && period > TimeSpan.Zero ? Default with { Period = period } : Off;
    }
}
