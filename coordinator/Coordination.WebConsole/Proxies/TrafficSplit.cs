namespace Coordination.WebConsole.Proxies;

/// <summary>How the requests of a service are split between its versions, as the configuration document says.</summary>
/// <param name="Service">The name of the service.</param>
/// <param name="Shares">The shares.</param>
public sealed record TrafficSplit(string Service, IReadOnlyList<TrafficShare> Shares)
{
    /// <summary>The sum of the weights after a change, so that shares can have two decimal places.</summary>
    private const long WeightsSum = 10_000;

    public decimal PercentOf(int share) => Percent(Shares[share].Weight, Shares.Sum(static share => share.Weight));

    /// <summary>Returns whether a share gets requests, and a second share gets at least as many.</summary>
    public bool IsCanary(int share) =>
        Shares[share].Weight > 0 && Shares.Where((_, place) => place != share).Any(other => other.Weight >= Shares[share].Weight);

    /// <summary>Returns the weights for a new percentage of one share. The proportions of the other shares stay the same.</summary>
    public IReadOnlyList<long> Change(int changed, decimal percent)
    {
        var sum = Shares.Count == 2 && decimal.IsInteger(percent) ? 100 : WeightsSum;
        var weight = (long)Math.Round(sum * percent / 100);
        var others = Shares.Where((_, place) => place != changed).Sum(static share => share.Weight);
        return
        [
            .. Shares.Select((share, place) => place == changed ? weight
                : others > 0 ? (long)Math.Round((decimal)(sum - weight) * share.Weight / others)
                : (sum - weight) / (Shares.Count - 1)),
        ];
    }

    /// <summary>Describes the shares for some weights.</summary>
    public string Describe(IReadOnlyList<long> weights) => string.Join(
        ", ",
        Shares.Zip(weights, (share, weight) => FormattableString.Invariant($"{share.Name}: {Percent(weight, weights.Sum()):0.##} %")));

    /// <summary>Returns whether the first share that matches an instance has a weight.</summary>
    public bool HasShare(string version, IEnumerable<string> tags) => Shares.FirstOrDefault(share => tags.Append(null).Any(
        tag => share.Name == SplitText.Name(version, tag) || share.Name == SplitText.Name(null, tag))) is { Weight: > 0 };

    private static decimal Percent(long weight, long sum) => sum == 0 ? 0 : 100m * weight / sum;
}

/// <summary>A share of a split.</summary>
/// <param name="Name">The instances that it is for, in words.</param>
/// <param name="Weight">Its weight.</param>
/// <param name="Start">The position of the weight in the document, in bytes.</param>
/// <param name="Length">The length of the weight in the document.</param>
public sealed record TrafficShare(string Name, long Weight, int Start, int Length);
