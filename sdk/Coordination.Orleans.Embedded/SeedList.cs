namespace Coordination.Orleans.Embedded;

/// <summary>Combines the two options for seeds.</summary>
internal static class SeedList
{
    public static Func<CancellationToken, Task<IEnumerable<Uri>>> Of(
        IEnumerable<Uri> seeds, Func<CancellationToken, Task<IEnumerable<Uri>>>? find) =>
        async cancellationToken => find is null ? seeds : seeds.Concat(await find(cancellationToken).ConfigureAwait(false));
}
