namespace Coordination.Proxy;

/// <summary>Optional parts of forwarding a request. They are one feature, so that requests without them need only one lookup.</summary>
internal sealed class UpstreamCall
{
    /// <summary>Gets or sets the hedging of a read; null for none.</summary>
    public HedgedRequest? Hedged { get; set; }

    /// <summary>Gets the mirrored copy; null for none.</summary>
    public MirroredRequest? Mirrored { get; init; }

    /// <summary>Gets or sets the client's private connection; null if the request uses the shared ones.</summary>
    public SignIn? SignIn { get; set; }

    /// <summary>Gets or sets the count of the pending request at its instance; null if pending requests are not limited.</summary>
    public InstanceSlot? Slot { get; set; }

    /// <summary>Gets or sets the instances that the request may use; null for all.</summary>
    public InstanceSelection? Selection { get; set; }

    /// <summary>Returns the feature of a request, and creates it if necessary.</summary>
    public static UpstreamCall Of(HttpContext context)
    {
        if (context.Features.Get<UpstreamCall>() is not { } call)
        {
            call = new UpstreamCall();
            context.Features.Set(call);
        }

        return call;
    }
}
