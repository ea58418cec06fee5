using System.ComponentModel;

namespace Coordination.Recipes;

/// <summary>Keeps a member in a group until it is disposed. Thread-safe.</summary>
public sealed class MemberRegistration : IAsyncDisposable
{
    private readonly KeptKey _key;

    internal MemberRegistration(KeptKey key) => _key = key;

    /// <summary>Gets a token that is cancelled when another process joins with the same id. It replaces this member.</summary>
    public CancellationToken ReplacedToken => _key.ReplacedToken;

    /// <summary>Changes the description of the member.</summary>
    /// <param name="description">The new description.</param>
    /// <param name="cancellationToken">Cancels the wait; the description is still changed.</param>
    /// <returns>A task that completes when the description is in the store.</returns>
    /// <exception cref="ObjectDisposedException">The member has left.</exception>
    public Task UpdateAsync(Value description, CancellationToken cancellationToken = default) =>
        _key.WriteAsync(description, cancellationToken);

    /// <summary>Changes the description of the member.</summary>
    /// <param name="description">The new description.</param>
    /// <param name="cancellationToken">Cancels the wait; the description is still changed.</param>
    [Obsolete("Use UpdateAsync.")]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Task DescribeAsync(Value description, CancellationToken cancellationToken = default) =>
        UpdateAsync(description, cancellationToken);

    /// <summary>Leaves the group immediately, or in the background when a server responds again.</summary>
    public ValueTask DisposeAsync() => _key.DisposeAsync();
}
