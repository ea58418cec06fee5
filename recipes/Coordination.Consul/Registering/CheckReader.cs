namespace Coordination.Consul;

/// <summary>Reads and validates the checks of a request.</summary>
internal static class CheckReader
{
    private const int OutputLengthMax = 4_096;

    private static readonly TimeSpan DeregisterMin = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan TtlMax = TimeSpan.FromDays(3_650);

    public static ConsulException Invalid(string reason) => ConsulException.BadRequest($"Invalid check: {reason}");

    public static string Shorten(string output) => output.Length <= OutputLengthMax
        ? output
        : output[..(char.IsHighSurrogate(output[OutputLengthMax - 1]) ? OutputLengthMax - 1 : OutputLengthMax)];

    /// <summary>Returns the checks in the fields <c>Check</c> and <c>Checks</c>.</summary>
    public static Fields[] List(Fields owner) =>
        [.. owner.Objects("Check").Concat(owner.Objects("Checks")).Where(static check => !check.IsEmpty)];

    /// <summary>Reads a check that is registered at an agent.</summary>
    /// <param name="check">The fields of the check.</param>
    /// <param name="idDefault">The id of a check without one.</param>
    /// <param name="nameDefault">The name of a check without one.</param>
    /// <param name="isLocal">Whether the agent runs the check if it connects to a loopback address.</param>
    public static Check Read(Fields check, string idDefault, string nameDefault, bool isLocal)
    {
        var ttl = check.FindDuration("TTL") ?? TimeSpan.Zero;
        if (ttl > TimeSpan.Zero && check.FindDuration("Interval") > TimeSpan.Zero)
        {
            throw Invalid("Interval and TTL cannot both be specified");
        }

        var read = Read(check, check, idDefault, nameDefault);
        return isLocal && ProbeReader.FindLoopback(check) is { } host ? LocalChecks.Take(read, host)
            : read.Probe is not null ? read
            : ttl > TimeSpan.Zero && ttl <= TtlMax ? read with { TtlSeconds = SecondsOf(ttl) }
            : throw Invalid("TTL must be > 0 for TTL checks, and at most 87600h");
    }

    /// <summary>Reads a check that is registered in the catalogue. Without a definition, it keeps its status.</summary>
    public static Check ReadExternal(Fields check, string idDefault, string nameDefault) =>
        Read(check, check.Object("Definition"), idDefault, nameDefault) with { Output = FindOutput(check) };

    public static string? FindOutput(Fields check) => check.FindText("Output") is { } output ? Shorten(output) : null;

    private static Check Read(Fields check, Fields definition, string idDefault, string nameDefault) => new(
        RegistrationReader.CheckLength(check.FindText("CheckID") ?? idDefault, "CheckID"),
        check.FindText("Name") ?? nameDefault,
        check.FindText("Status") is { } status ? Check.ParseStatus(status) : InstanceHealth.Critical,
        Notes: check.FindText("Notes"),
        DeregisterSeconds: definition.FindDuration("DeregisterCriticalServiceAfter") is { Ticks: > 0 } after
            ? SecondsOf(after > DeregisterMin ? after : DeregisterMin)
            : 0,
        Probe: ProbeReader.Find(definition));

    private static long SecondsOf(TimeSpan time) => (long)Math.Ceiling(time.TotalSeconds);
}
