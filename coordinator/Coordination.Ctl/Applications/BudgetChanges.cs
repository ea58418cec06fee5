using System.Globalization;
using System.Text.RegularExpressions;
using Coordination.Applications;
using Coordination.Ctl.CommandLine;

namespace Coordination.Ctl.Applications;

/// <summary>Reads budgets as people type them. A limit of null removes its budget.</summary>
internal static partial class BudgetChanges
{
    /// <summary>A waiting call with its connection takes about a third of this.</summary>
    private const int CapacityPerStream = 256 << 10;

    /// <summary>What fits into the smallest member. A lower capacity comes from a quota, which does not limit streams.</summary>
    private const int StreamsMin = 230;

    /// <summary>Gets the budgets of a new application on members with enough memory.</summary>
    public static IReadOnlyDictionary<BudgetKind, long?> Defaults { get; } = new Dictionary<BudgetKind, long?>
    {
        [BudgetKind.Leases] = 10_000,
        [BudgetKind.Bytes] = 64 << 20,
        [BudgetKind.History] = 128 << 20,
        [BudgetKind.Streams] = 1_000,
        [BudgetKind.Watches] = 10_000,
        [BudgetKind.Routes] = 100,
    };

    /// <summary>Returns the defaults for members of a capacity. An application that uses them and its reserve fills 73% of it.</summary>
    public static IReadOnlyDictionary<BudgetKind, long?> DefaultsFor(long capacityBytes)
    {
        return new Dictionary<BudgetKind, long?>(Defaults)
        {
            [BudgetKind.Bytes] = Fit(BudgetKind.Bytes, capacityBytes / 4),
            [BudgetKind.History] = Fit(BudgetKind.History, capacityBytes / 3),
            [BudgetKind.Streams] = Fit(BudgetKind.Streams, Math.Max(StreamsMin, capacityBytes / CapacityPerStream)),
        };

        static long Fit(BudgetKind kind, long share) => Math.Min(Defaults[kind]!.Value, share >= 1 << 20 ? share >> 20 << 20 : share);
    }

    /// <summary>Reads words such as <c>leases=500</c>, <c>defaults</c> and <c>unlimited</c>. Later ones take precedence.</summary>
    /// <exception cref="CommandException">A word is invalid.</exception>
    public static IReadOnlyDictionary<BudgetKind, long?> Parse(IEnumerable<string> arguments, long capacityBytes = long.MaxValue)
    {
        Dictionary<BudgetKind, long?> changes = [];
        foreach (var word in arguments.Select(static word => word.Trim()))
        {
            var parts = word.Split('=', 2, StringSplitOptions.TrimEntries);
            if (Is(word, "defaults") || Is(word, "unlimited"))
            {
                foreach (var (each, limit) in DefaultsFor(capacityBytes))
                {
                    changes[each] = Is(word, "defaults") ? limit : null;
                }
            }
            else if (parts is [var name, var value] && Defaults.Keys.Where(each => Is(name, Budget.NameOf(each))).ToList() is [var kind])
            {
                changes[kind] = Is(value, "unlimited") ? null : ParseLimit(kind, value) ?? throw CommandException.BadArguments(
                    $"'{word}' is not a budget: write {(Budget.IsSize(kind) ? "a size such as 64MiB" : "a whole number")}, or unlimited");
            }
            else
            {
                throw CommandException.BadArguments(
                    $"'{word}' is not a budget: write NAME=LIMIT with one of {string.Join(", ", Defaults.Keys.Select(Budget.NameOf))}");
            }
        }

        return changes;
    }

    private static bool Is(string text, string word) => text.Equals(word, StringComparison.OrdinalIgnoreCase);

    private static long? ParseLimit(BudgetKind kind, string text)
    {
        var match = Limit().Match(text);
        var (prefix, unit) = (match.Groups["prefix"].Value.ToUpperInvariant(), match.Groups["unit"].Value);
        if (!match.Success || (unit.Length > 0 && !Budget.IsSize(kind)))
        {
            return null;
        }

        var power = prefix.Length == 0 ? 0 : "KMGT".IndexOf(prefix, StringComparison.Ordinal) + 1;
        var factor = (decimal)Math.Pow(match.Groups["binary"].Success ? 1024 : 1000, power);
        var number = decimal.Parse(match.Groups["number"].Value, CultureInfo.InvariantCulture);

        // A fraction without a unit is probably a number with a separator of thousands.
        return (power == 0 && number.Scale > 0) || number > long.MaxValue / factor ? null : (long)(number * factor);
    }

    [GeneratedRegex(
        @"^(?<number>[0-9]{1,19}(\.[0-9]{1,6})?) ?(?<unit>(?<prefix>[KMGT])(?<binary>i)?B?|B)?\z",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Limit();
}
