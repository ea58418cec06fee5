namespace Coordination.Recipes;

/// <summary>The position of a waiter in its <see cref="WaiterQueue"/> at one revision.</summary>
/// <param name="IsAtHead">Whether the waiter can proceed, because fewer waiters than permits are ahead of it.</param>
/// <param name="DelayMarker">The lock's delay marker, if the queue has one and it exists.</param>
/// <param name="Revision">The revision.</param>
/// <param name="IsUnknown">Whether unrelated keys filled the response. The caller must then read the status again.</param>
internal readonly record struct WaiterStatus(bool IsAtHead, KeyValue? DelayMarker, long Revision, bool IsUnknown = false);
