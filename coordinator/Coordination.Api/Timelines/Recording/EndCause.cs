namespace Coordination.Api.Timelines.Recording;

/// <summary>Why a key was deleted.</summary>
/// <param name="Ending">The reason.</param>
/// <param name="User">The user whose request deleted it; empty for none.</param>
/// <param name="Detail">The explanation of a client.</param>
internal sealed record EndCause(Ending Ending, string User = "", string Detail = "")
{
    public static EndCause Released { get; } = new(Ending.Released);

    public static EndCause Expired { get; } = new(Ending.Expired);

    public static EndCause LeaseEnded { get; } = new(Ending.LeaseEnded);

    public static EndCause HandedOver { get; } = new(Ending.HandedOver);
}
