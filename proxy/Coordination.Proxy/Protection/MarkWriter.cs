namespace Coordination.Proxy;

/// <summary>Stores the protection mark of the proxy's document. A proxy that knows no access rules sends no request. One loop.</summary>
internal sealed class MarkWriter(ServedRegistry registry, string name, RegistryView view, TimeProvider time)
{
    /// <summary>The time between two attempts without permission. Each attempt is an entry in the server's audit log.</summary>
    private static readonly TimeSpan RefusedPause = TimeSpan.FromSeconds(30);

    /// <summary>Runs until it is cancelled, or the store fails.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var next = view.ProtectionChanged.Next;
            try
            {
                if (view.Protection.Get(registry.Name, name) is { Publication: not null } mark && !mark.IsStored())
                {
                    await ProtectionMark.UpdateAsync(registry.Root, registry.Prefix, name, mark.Derived, cancellationToken);
                }

                view.SetMarkRefusal(null);
            }
            catch (RequestRefusedException denied) when (denied.Error == CoordinationError.PermissionDenied)
            {
                view.SetMarkRefusal(new Refusal(
                    "the list of protected services", "the proxy's role",
                    "it cannot be stored, so proxies that cannot read the document may serve these services without their rules. "
                    + $"Allow the role to write the key {ProtectionMark.KeyOf(registry.Prefix, name)}."));
                next = Task.WhenAny(next, Task.Delay(Backoff.Spread(RefusedPause), time, cancellationToken));
            }

            await next.WaitAsync(cancellationToken);
        }
    }
}
