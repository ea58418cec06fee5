namespace Coordination.Partitioning.Requests;

/// <summary>
/// The reason why a request was not carried out, or why its outcome is unknown. Members send each other refusals in this form.
/// </summary>
/// <param name="Kind">The kind. Refusals from other members can have kinds that are not named here.</param>
/// <param name="Text">The text for the client.</param>
internal sealed record Refusal(RefusalKind Kind, string Text)
{
    /// <summary>Gets the cause, if the text is etcd's and cannot name it. It is not sent to other members.</summary>
    public string? Cause { get; init; }
}
