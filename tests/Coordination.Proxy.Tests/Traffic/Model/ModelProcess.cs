namespace Coordination.Proxy.Tests.Traffic.Model;

/// <summary>A simulated process with one registration.</summary>
internal sealed class ModelProcess(ServiceInstance instance)
{
    public ServiceInstance Instance => instance;

    public HostPort Address { get; } = HostPort.AllOf(instance).Single();

    public InstanceFault Fault { get; set; }

    public bool IsAlive { get; set; } = true;

    public TimeSpan LeaseEnd { get; set; }

    /// <summary>Gets or sets the number of attempts that were sent to it in the current period.</summary>
    public int Attempts { get; set; }

    /// <summary>Gets or sets a value that indicates whether it has had a fault, so that it may be ejected.</summary>
    public bool HasFailed { get; set; }
}
