using System.Collections;

namespace Coordination.StateMachine.Commands;

/// <summary>
/// The compact form of a list of nested transactions that are all <see cref="KeyWrite"/>s, as merged locks are. The log has the same bytes
/// for both forms. Code on the hot path reads <see cref="Items"/>; all other code sees an ordinary list, which is built on first use.
/// </summary>
/// <param name="items">The writes, which must not change.</param>
public sealed class KeyWrites(KeyWrite[] items) : IReadOnlyList<Operation>
{
    /// <summary>The number of writes up to which a list can have this form.</summary>
    public const int CountMax = 128;

    /// <summary>Gets the writes.</summary>
    public ReadOnlySpan<KeyWrite> Items => items;

    /// <inheritdoc/>
    public int Count { get; } = items.Length <= CountMax ? items.Length : throw new ArgumentException("Too many writes.", nameof(items));

    /// <summary>Gets the general form. Threads that race build equal lists.</summary>
    private IReadOnlyList<Operation> Expanded => field ??= Array.ConvertAll(items, static write => write.Expand());

    /// <inheritdoc/>
    public Operation this[int index] => Expanded[index];

    /// <inheritdoc/>
    public IEnumerator<Operation> GetEnumerator() => Expanded.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
