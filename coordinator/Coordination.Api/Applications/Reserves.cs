using System.Globalization;

namespace Coordination.Api.Applications;

/// <summary>Finds the reserve for a key. Visitors choose the end of a cache's key, so the end alone never makes it a session's.</summary>
internal static class Reserves
{
    public static Reserve OfPut(ReadOnlySpan<byte> key, long lease, bool keepsLease)
    {
        // The marker of a lock delay gets its lease later.
        var isLeased = lease != 0 || keepsLease || key.EndsWith(".delay"u8);
        return !isLeased ? Reserve.None : IsOfRecipe(key) || NamesLease(key, lease) ? Reserve.Session : Reserve.Leased;
    }

    public static Reserve OfDeletion(ReadOnlySpan<byte> key) => IsOfRecipe(key) ? Reserve.Session : Reserve.Leased;

    private static bool IsOfRecipe(ReadOnlySpan<byte> key) =>
        key.StartsWith("locks/"u8) || key.StartsWith("elections/"u8) || key.StartsWith("services/"u8) || key.StartsWith("jobs/"u8)
        || (key.StartsWith("queues/"u8) && key.IndexOf("/claims/"u8) >= 0);

    /// <summary>In any folder, the key of a waiter ends with its lease.</summary>
    private static bool NamesLease(ReadOnlySpan<byte> key, long lease) => lease != 0
        && long.TryParse(key[(key.LastIndexOf((byte)'/') + 1)..], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var id)
        && id == lease;
}
