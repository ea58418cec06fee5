namespace Coordination.Client;

/// <summary>
/// A transaction: if all conditions hold, the operations of <c>Then</c> are applied, otherwise those of <c>Else</c>. They are
/// atomic and have one revision. Immutable: each method returns a new transaction, and a transaction can be committed repeatedly.
/// </summary>
/// <example><code>
/// TransactionResult result = await client.KeyValues
///     .When(Condition.Missing("leader"))
///     .Then(Operation.Put("leader", "me"))
///     .Else(Operation.Get("leader"))
///     .CommitAsync();
/// </code></example>
public sealed class Transaction
{
    private readonly KeyValueClient _client;
    private readonly Condition[] _conditions;
    private readonly Operation[] _then;
    private readonly Operation[] _else;

    internal Transaction(KeyValueClient client, Condition[] conditions, Operation[] then, Operation[] otherwise)
    {
        _client = client;
        _conditions = conditions;
        _then = then;
        _else = otherwise;
    }

    /// <summary>Adds conditions. Without conditions the transaction always succeeds.</summary>
    /// <param name="conditions">The conditions.</param>
    public Transaction When(params ReadOnlySpan<Condition> conditions) => new(_client, [.. _conditions, .. conditions], _then, _else);

    /// <inheritdoc cref="When(ReadOnlySpan{Condition})"/>
    public Transaction When(params Condition[] conditions) => When(new ReadOnlySpan<Condition>(conditions));

    /// <summary>Adds operations to apply, in this order, when all conditions hold.</summary>
    /// <param name="operations">The operations; no two may change the same key.</param>
    public Transaction Then(params ReadOnlySpan<Operation> operations) => new(_client, _conditions, [.. _then, .. operations], _else);

    /// <inheritdoc cref="Then(ReadOnlySpan{Operation})"/>
    public Transaction Then(params Operation[] operations) => Then(new ReadOnlySpan<Operation>(operations));

    /// <summary>Adds operations to apply, in this order, when a condition does not hold.</summary>
    /// <param name="operations">The operations; no two may change the same key.</param>
    public Transaction Else(params ReadOnlySpan<Operation> operations) => new(_client, _conditions, _then, [.. _else, .. operations]);

    /// <inheritdoc cref="Else(ReadOnlySpan{Operation})"/>
    public Transaction Else(params Operation[] operations) => Else(new ReadOnlySpan<Operation>(operations));

    /// <summary>Commits the transaction. One that only reads is retried like a read, any other like a write.</summary>
    /// <param name="cancellationToken">Cancels the call; a transaction that was already sent may still be applied.</param>
    /// <exception cref="RequestRefusedException">
    /// The server refused the transaction, for example because it changes a key twice or the store is full.
    /// </exception>
    /// <exception cref="LeaseNotFoundException">The lease of a write does not exist.</exception>
    /// <exception cref="OutcomeUnknownException">The response was lost; the change may or may not have been applied.</exception>
    /// <exception cref="UnavailableException">No server responded in time; nothing was changed.</exception>
    public Task<TransactionResult> CommitAsync(CancellationToken cancellationToken = default) =>
        _client.CommitAsync(this, cancellationToken);

    /// <summary>Commits a transaction that has a small response, and can safely be applied twice. It is retried like a read.</summary>
    /// <param name="onRetry">Called before each further attempt. The earlier one may still be applied, at any later time.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="UnavailableException">No server responded in time; the transaction may still be applied.</exception>
    internal Task<TransactionResult> CommitRepeatablyAsync(Action? onRetry, CancellationToken cancellationToken) =>
        _client.CommitRepeatablyAsync(this, onRetry, cancellationToken);

    /// <summary>Like <see cref="CommitRepeatablyAsync"/>, but continues through an outage.</summary>
    internal Task<TransactionResult> CommitUntilAnsweredAsync(CancellationToken cancellationToken) =>
        Retry.UntilAnsweredAsync(token => CommitRepeatablyAsync(onRetry: null, token), cancellationToken);

    internal bool IsRead() =>
        Array.TrueForAll(_then, operation => operation.IsRead) && Array.TrueForAll(_else, operation => operation.IsRead);

    internal Etcd.TxnRequest ToProtocol(KeyPrefix prefix) => new()
    {
        Compare = { _conditions.SelectMany(condition => condition.ToProtocol(prefix)) },
        Success = { _then.Select(operation => operation.ToProtocol(prefix)) },
        Failure = { _else.Select(operation => operation.ToProtocol(prefix)) },
    };

    /// <param name="prefix">The prefix of the namespace.</param>
    /// <param name="response">The response to this transaction.</param>
    /// <param name="revision">
    /// The revision of the store after the transaction. The response to a nested transaction does not have it.
    /// </param>
    internal TransactionResult ReadResponse(KeyPrefix prefix, Etcd.TxnResponse response, long revision)
    {
        var done = response.Succeeded ? _then : _else;
        return new TransactionResult(
            response.Succeeded,
            [.. done.Zip(response.Responses, (operation, answer) => operation.ReadResponse(prefix, answer, revision))],
            revision);
    }
}
