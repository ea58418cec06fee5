namespace Coordination.Client;

/// <summary>The holder of a <see cref="StreamedLock"/>.</summary>
internal interface IDropListener
{
    /// <summary>
    /// Called when the ticket has ended against its owner's will. It runs in a loss notice, so that it reaches the application while the
    /// thread pool is blocked.
    /// </summary>
    void OnDropped();
}
