namespace Coordination.Recipes;

/// <summary>A request was cancelled while it waited for the proof of a suspect address. The instance never got it.</summary>
internal sealed class SuspectWaitException(SuspectAddressException suspicion, CancellationToken cancellationToken)
    : OperationCanceledException(suspicion.Message, cancellationToken);
