namespace Coordination.WebConsole.Api;

/// <summary>What the proxy does with a request, and why. Texts are empty where they do not apply.</summary>
internal sealed class ExplainedRoute
{
    public string Route { get; set; } = string.Empty;

    public string Source { get; set; } = string.Empty;

    public string Service { get; set; } = string.Empty;

    public string Access { get; set; } = string.Empty;

    public string Response { get; set; } = string.Empty;

    public string InstancePath { get; set; } = string.Empty;

    public ExplainedInstance[] Instances { get; set; } = [];

    public long InstanceCount { get; set; }

    public OtherRoute[] OtherRoutes { get; set; } = [];

    public long OtherRouteCount { get; set; }

    public string[] Problems { get; set; } = [];
}

internal sealed class ExplainedInstance
{
    public string Id { get; set; } = string.Empty;

    public string Address { get; set; } = string.Empty;

    public long Percent { get; set; }

    public string Reason { get; set; } = string.Empty;
}

internal sealed class OtherRoute
{
    public string Route { get; set; } = string.Empty;

    public string Reason { get; set; } = string.Empty;
}
