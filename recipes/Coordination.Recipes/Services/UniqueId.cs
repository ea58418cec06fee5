using System.Globalization;
using System.Security.Cryptography;

namespace Coordination.Recipes;

/// <summary>Generates ids for instances without one. Thread-safe.</summary>
internal static class UniqueId
{
    private const int RandomDigits = 12;

    /// <summary>Identifies this process. It is random, since machines, containers and processes can have equal names and numbers.</summary>
    public static readonly string Process = RandomNumberGenerator.GetHexString(RandomDigits, lowercase: true);

    private static long _last;

    public static string Next() =>
        string.Create(CultureInfo.InvariantCulture, $"{Environment.MachineName}-{Process}-{Interlocked.Increment(ref _last)}");

    /// <summary>Returns the process of a registration; null if it is unknown. Earlier releases have it only in generated ids.</summary>
    public static string? FindProcess(ServiceInstance instance) => instance.Process
        ?? (instance.Id.Split('-') is [_, .., { Length: RandomDigits } random, _] && random.All(char.IsAsciiHexDigit) ? random : null);
}
