using System.Globalization;

namespace Coordination.Applications;

/// <summary>The most that an application may use of one thing.</summary>
/// <param name="Kind">The thing.</param>
/// <param name="Limit">A number, or a size in bytes.</param>
public readonly record struct Budget(BudgetKind Kind, long Limit)
{
    private static readonly string[] Names = ["leases", "bytes", "history", "streams", "watches", "routes"];
    private static readonly (string Name, int Shift)[] Units = [("GiB", 30), ("MiB", 20), ("KiB", 10)];

    /// <summary>Gets the form in which a role stores it. It has no unit.</summary>
    public string Record => string.Create(CultureInfo.InvariantCulture, $"{NameOf(Kind)}={Limit}");

    /// <summary>Returns the name of a kind.</summary>
    public static string NameOf(BudgetKind kind) => Names[(int)kind];

    /// <summary>Returns the kind with a name, or null.</summary>
    public static BudgetKind? FindKind(string name) => Array.IndexOf(Names, name) is >= 0 and var index ? (BudgetKind)index : null;

    /// <summary>Returns whether the limits of a kind are bytes.</summary>
    public static bool IsSize(BudgetKind kind) => kind is BudgetKind.Bytes or BudgetKind.History;

    /// <summary>Reads a <see cref="Record"/>. Returns null if this release does not know it.</summary>
    public static Budget? Find(string record) =>
        record?.Split('=') is [var name, var number] && FindKind(name) is { } kind
        && long.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var limit)
            ? new Budget(kind, limit)
            : null;

    /// <summary>Returns the form that <c>coordctl app budget</c> accepts, such as <c>bytes=64MiB</c>.</summary>
    public override string ToString()
    {
        foreach (var (name, shift) in IsSize(Kind) ? Units : [])
        {
            if (Limit > 0 && Limit % (1L << shift) == 0)
            {
                return string.Create(CultureInfo.InvariantCulture, $"{NameOf(Kind)}={Limit >> shift}{name}");
            }
        }

        return Record;
    }
}
