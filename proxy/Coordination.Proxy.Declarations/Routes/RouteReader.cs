namespace Coordination.Proxy;

/// <summary>Converts a declared entry to routes: one for its path, hosts and headers, and one for each gRPC service.</summary>
internal static class RouteReader
{
    /// <summary>The methods that YARP accepts in a route. Routes without methods take all others too.</summary>
    private static readonly string[] Methods = ["GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS", "TRACE"];

    /// <summary>Reads an entry, or rejects it as a whole.</summary>
    /// <param name="entry">The entry.</param>
    /// <param name="name">The name of the route.</param>
    /// <param name="service">The service that gets the requests.</param>
    /// <param name="source">Where the entry was declared.</param>
    /// <param name="refusals">Receives the errors.</param>
    public static IReadOnlyList<RouteDeclaration> Read(
        RouteEntry entry, string name, string service, string source, ICollection<Refusal> refusals)
    {
        string[] errors =
        [
            .. FindErrors(entry), .. HeaderChanges.FindErrors(entry.RequestHeaders, "requests"),
            .. HeaderChanges.FindErrors(entry.ResponseHeaders, "responses"),
            .. AccessCheck.FindErrors(entry.Access), .. RedirectReader.FindErrors(entry), .. BrowserCheck.FindErrors(entry),
        ];
        if (errors.Length > 0)
        {
            refusals.Add(new Refusal($"route {name}", source, string.Join(' ', errors)) { Service = service });
            return [];
        }

        var fields = new FieldReader($"route {name}", source, refusals);
        var common = new RouteDeclaration
        {
            Name = name,
            Service = service,
            Path = Normalize(entry.Path ?? "/"),
            IsStripped = entry.Strip ?? true,
            Hosts = [.. (entry.Hosts ?? []).Select(HostNames.Find).OfType<string>().Distinct(StringComparer.Ordinal)],
            Headers = entry.Headers ?? new Dictionary<string, string>(),
            Methods = [.. (entry.Methods ?? []).Select(method => method.ToUpperInvariant()).Distinct(StringComparer.Ordinal)],
            Order = entry.Order ?? 0,
            Rules = new RouteRules
            {
                Rate = ResilienceReader.ReadRate(entry.Rate, fields),
                Mirror = ResilienceReader.ReadMirror(entry.Mirror, fields),
                Role = entry.Role is null ? null : ServiceLeader.FindRole(entry.Role),
                Port = entry.Port,
                Access = entry.Access,
                Redirect = RedirectReader.Read(entry.Redirect),
                SlashPath = entry.AddSlash == true ? Normalize(entry.Path ?? "/") : null,
                Cors = entry.Cors,
                Compress = entry.Compress,
                Cookies = entry.Cookies,
                BodyMax = entry.BodyMax is null ? null : ByteSizes.FindAny(entry.BodyMax),
            },
            KeepsHost = entry.KeepHost ?? false,
            RewritesResponses = entry.Rewrite ?? true,
            RequestHeaders = HeaderChanges.Of(entry.RequestHeaders),
            ResponseHeaders = HeaderChanges.Of(entry.ResponseHeaders),
            Source = source,
        };
        var services = entry.Grpc ?? [];
        var rules = common.Rules with { Port = entry.GrpcPort ?? entry.Port };
        var grpc = services.Select(type => common with { Name = $"{name}/{type}", Path = $"/{type}", IsStripped = false, Rules = rules });

        // An entry with gRPC services and without a path only routes these services.
        return services.Count > 0 && entry.Path is null ? [.. grpc] : [common, .. grpc];
    }

    private static IEnumerable<string> FindErrors(RouteEntry entry)
    {
        if (entry is { Path: null } && (entry.Hosts ?? []).Count == 0 && (entry.Headers ?? new Dictionary<string, string>()).Count == 0
            && (entry.Grpc ?? []).Count == 0)
        {
            yield return "it has no path, host, header or gRPC service: it would take every request.";
        }

        if (entry.Path is not null && DeclarationCheck.FindPathError(Normalize(entry.Path)) is { } path)
        {
            yield return path;
        }

        if (entry.Access is not null && entry.Path?.Contains(",/", StringComparison.Ordinal) == true)
        {
            yield return $"the path '{entry.Path}' looks like a list, which its rule would not protect. Use a route for each path.";
        }

        foreach (var host in (entry.Hosts ?? []).Where(host => HostNames.Find(host) is null))
        {
            yield return $"'{host}' is not a host name.";
        }

        foreach (var header in (entry.Headers ?? new Dictionary<string, string>()).Where(header => !DeclarationCheck.IsToken(header.Key)))
        {
            yield return $"'{header.Key}' is not a header name.";
        }

        foreach (var (name, _) in (entry.Headers ?? new Dictionary<string, string>()).Where(header => string.IsNullOrEmpty(header.Value)))
        {
            yield return $"the header '{name}' has no value.";
        }

        if (entry.Headers?.Count > DeclarationCheck.HeadersMax)
        {
            yield return $"it has more than {DeclarationCheck.HeadersMax} headers.";
        }

        foreach (var method in (entry.Methods ?? []).Except(Methods, StringComparer.OrdinalIgnoreCase))
        {
            yield return $"'{method}' is not a method that routes can name: {string.Join(", ", Methods)}.";
        }

        foreach (var service in (entry.Grpc ?? []).Where(service => !DeclarationCheck.IsGrpcService(service)))
        {
            yield return $"'{service}' is not the name of a gRPC service.";
        }

        if (entry.Role is { } role && ServiceLeader.FindRole(role) is null)
        {
            yield return $"the role '{role}' {PolicyReader.RoleProblem}.";
        }

        foreach (var port in new[] { entry.Port, entry.GrpcPort }.Where(static port => port is not null && !NamedPorts.IsName(port)))
        {
            yield return $"'{port}' is not the name of a port, which has {NamedPorts.NameRule}.";
        }

        if (entry.Order is < -DeclarationCheck.OrderMax or > DeclarationCheck.OrderMax)
        {
            yield return $"the order {entry.Order} is not between -{DeclarationCheck.OrderMax} and {DeclarationCheck.OrderMax}.";
        }
    }

    private static string Normalize(string path) => path.Length > 1 ? path.TrimEnd('/') is { Length: > 0 } trimmed ? trimmed : "/" : path;
}
