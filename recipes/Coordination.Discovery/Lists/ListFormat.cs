using System.Text;

namespace Coordination.Discovery;

/// <summary>A kind of list.</summary>
/// <param name="ContentType">The type of the response.</param>
/// <param name="IncludesAll">Whether the list has critical and draining instances, if the URL does not say it.</param>
/// <param name="Write">Writes the list.</param>
internal sealed record ListFormat(string ContentType, bool IncludesAll, Func<IReadOnlyList<ListedInstance>, ReadOnlyMemory<byte>> Write)
{
    public const string Text = "text/plain; charset=utf-8";

    /// <summary>The list for shell scripts: an address in each line.</summary>
    private static readonly ListFormat Lines = new(
        Text, IncludesAll: false, static all => Encoding.UTF8.GetBytes(string.Concat(all.Select(static listed => $"{listed.Target}\n"))));

    /// <summary>Monitoring also needs the instances that have failed, and those that are about to stop.</summary>
    private static readonly ListFormat Targets = new("application/json", IncludesAll: true, TargetList.Write);

    /// <summary>Returns the list at a path; null for other paths.</summary>
    public static ListFormat? Find(string? path) => path switch
    {
        "/text" => Lines,
        "/prometheus" => Targets,
        _ => null,
    };
}
