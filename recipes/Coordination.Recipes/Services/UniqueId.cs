using System.Globalization;
using System.Security.Cryptography;

namespace Coordination.Recipes;

/// <summary>Generates ids for instances and candidates without one. Thread-safe.</summary>
internal static class UniqueId
{
    private const int RandomDigits = 12;

    /// <summary>Identifies this process. It is random, since machines, containers and processes can have equal names and numbers.</summary>
    public static readonly string Process = RandomNumberGenerator.GetHexString(RandomDigits, lowercase: true);

    private static long _last;

    public static string Next() =>
        string.Create(CultureInfo.InvariantCulture, $"{Environment.MachineName}-{Process}-{Interlocked.Increment(ref _last)}");

    /// <summary>Returns the process of a registration; null if it is unknown. Earlier releases have it only in generated ids.</summary>
    public static string? FindProcess(ServiceInstance instance) => instance.Process ?? Split(instance.Id)?.Process;

    /// <summary>Returns the machine's name in a generated id; null for other ids.</summary>
    public static string? FindMachine(string id) => Split(id)?.Machine;

    private static (string Machine, string Process)? Split(string id) =>
        id.Split('-') is [_, .., { Length: RandomDigits } random, _] parts && random.All(char.IsAsciiHexDigit)
            ? (string.Join('-', parts[..^2]), random)
            : null;
}
