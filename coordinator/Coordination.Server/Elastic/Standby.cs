namespace Coordination.Server.Elastic;

/// <summary>A process that can become a member.</summary>
/// <param name="Address">Its peer URL.</param>
/// <param name="Place">Its zone and machine.</param>
internal sealed record Standby(string Address, ProcessPlace Place);
