namespace Coordination.Recipes;

/// <summary>Hashes that are the same in every process and version, because members and proxies must agree. Not for security.</summary>
internal static class StableHash
{
    public const ulong FnvOffset = 14_695_981_039_346_656_037;
    public const ulong FnvPrime = 1_099_511_628_211;

    /// <summary>Returns the FNV-1a hash of the text's UTF-16 bytes, mixed.</summary>
    public static ulong Of(string text)
    {
        var hash = FnvOffset;
        foreach (var character in text)
        {
            hash = (hash ^ (byte)character) * FnvPrime;
            hash = (hash ^ (byte)(character >> 8)) * FnvPrime;
        }

        return Mix(hash);
    }

    /// <summary>Mixes the bits (the finalizer of SplitMix64).</summary>
    public static ulong Mix(ulong value)
    {
        value = (value ^ (value >> 30)) * 0xBF58476D1CE4E5B9;
        value = (value ^ (value >> 27)) * 0x94D049BB133111EB;
        return value ^ (value >> 31);
    }

    /// <summary>
    /// Returns the score of an instance for a key in weighted rendezvous hashing (Thaler and Ravishankar, 1998). The highest one wins.
    /// </summary>
    public static double Score(ulong key, ulong instance, double weight) => weight / -Math.Log(ToUnit(Mix(key ^ instance)));

    /// <summary>Converts a hash to a number between 0 and 1, both exclusive.</summary>
    public static double ToUnit(ulong hash) => ((hash >> 11) + 0.5) / (1UL << 53);
}
