namespace Coordination.Recipes;

/// <summary>A token that is cancelled with either of two. It allocates a source only if both can be cancelled.</summary>
internal readonly struct LinkedToken : IDisposable
{
    private readonly CancellationTokenSource? _source;

    public LinkedToken(CancellationToken first, CancellationToken second)
    {
        _source = first.CanBeCanceled && second.CanBeCanceled ? CancellationTokenSource.CreateLinkedTokenSource(first, second) : null;
        Token = _source?.Token ?? (first.CanBeCanceled ? first : second);
    }

    public CancellationToken Token { get; }

    public void Dispose() => _source?.Dispose();
}
