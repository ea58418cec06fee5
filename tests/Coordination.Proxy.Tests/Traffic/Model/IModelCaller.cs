namespace Coordination.Proxy.Tests.Traffic.Model;

/// <summary>The production code with which a caller chooses and ejects instances, without its HTTP stack.</summary>
internal interface IModelCaller
{
    ServiceTraffic Traffic { get; }

    /// <summary>Gets a value that indicates whether it has a copy of the whole registry. Otherwise it only watches for claims.</summary>
    bool HasWholeRegistry { get; }

    void Update(IReadOnlyList<ServiceInstance> instances);

    InstanceState StateOf(ServiceInstance instance);

    /// <summary>Returns the id of an instance and the action that counts its outcome; null if all have been tried.</summary>
    (string Id, Action<CallOutcome> Count)? Choose(IReadOnlyCollection<string> tried);
}
