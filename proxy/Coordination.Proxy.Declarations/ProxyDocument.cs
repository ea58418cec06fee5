using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Coordination.Proxy;

/// <summary>The parsed configuration document; see docs/reference/proxy.md. Immutable.</summary>
/// <param name="Version">The number of the version; 0 for none.</param>
/// <param name="Services">The policies of services, by name.</param>
/// <param name="Routes">The routes.</param>
/// <param name="Refusals">The errors.</param>
internal sealed record ProxyDocument(
    long Version,
    ImmutableDictionary<string, ServicePolicy> Services,
    IReadOnlyList<RouteDeclaration> Routes,
    IReadOnlyList<Refusal> Refusals)
{
    public const string NameDefault = "proxy";

    private const int ErrorsShownMax = 3;

    public static ProxyDocument Empty { get; } = new(
        0, ImmutableDictionary.Create<string, ServicePolicy>(StringComparer.OrdinalIgnoreCase), [], []);

    /// <summary>Gets the settings of automatic certificates; null for none.</summary>
    public CertificateSettings? Certificates { get; init; }

    /// <summary>Gets the redirect to HTTPS and HSTS; null for none.</summary>
    public HttpsPolicy? Https { get; init; }

    /// <summary>Gets what its access rules protect, including the invalid ones.</summary>
    public IReadOnlyList<ProtectedPath> ProtectedPaths { get; init; } = [];

    /// <summary>
    /// Gets the errors of a document with access rules, which must not apply in part; null if there are none. In other documents, invalid
    /// routes and settings are ignored one by one.
    /// </summary>
    public string? Rejection { get; init; }

    /// <summary>Unknown fields are errors, because only the proxy reads the document.</summary>
    private static readonly DocumentReader Reader = new(DocumentJson.Default, JsonUnmappedMemberHandling.Disallow);

    /// <summary>Reads the document in force; null for none.</summary>
    public static ProxyDocument ReadInForce(StoredDocument? document)
    {
        try
        {
            return document is null ? Empty : Read(document);
        }
        catch (JsonException unreadable)
        {
            // Only state files of older versions of the proxy can contain such a document.
            return Empty with { Refusals = [new Refusal("the configuration document", SourceOf(document!), unreadable.Message)] };
        }
    }

    /// <summary>Reads a version.</summary>
    /// <exception cref="JsonException">The version is unreadable.</exception>
    public static ProxyDocument Read(StoredDocument document)
    {
        using var parsed = DocumentReader.Parse(Encoding.UTF8.GetBytes(document.Text));
        if (parsed.Root.ValueKind != JsonValueKind.Object)
        {
            throw new JsonException("it is not a JSON object; write { \"routes\": [], \"services\": {} }.");
        }

        try
        {
            return Read(parsed, document.Version, SourceOf(document));
        }
        catch (InvalidOperationException broken)
        {
            throw new JsonException("a name in it is not valid Unicode.", broken);
        }
    }

    public IEnumerable<(string Service, IReadOnlyList<SplitShare> Shares)> GetSplits() =>
        Services.Where(static service => service.Value.Split is not null).Select(static service => (service.Key, service.Value.Split!));

    private static string SourceOf(StoredDocument document) =>
        string.Create(CultureInfo.InvariantCulture, $"version {document.Version} of {document.Key ?? "the configuration document"}");

    private static ProxyDocument Read(ParsedDocument document, long version, string source)
    {
        List<Refusal> refusals = [];
        List<RouteDeclaration> routes = [];
        var services = Empty.Services.ToBuilder();
        CertificateSettings? certificates = null;
        var protection = new ProtectedServices(source, refusals);
        HttpsPolicy? https = null;
        var rules = ReadRules(document, source, refusals);
        foreach (var member in document.Root.EnumerateObject())
        {
            switch (member.Name, member.Value.ValueKind)
            {
                case ("certificates", _):
                    certificates = FindEntry<CertificatesEntry>(document, member.Value, member.Name, source, refusals) is { } acme
                        ? CertificateReader.Read(acme, source, refusals)
                        : null;
                    break;
                case ("services", JsonValueKind.Object):
                    ReadServices(document, member.Value, source, services, refusals, protection);
                    break;
                case ("routes", JsonValueKind.Array):
                    ReadRoutes(document, member.Value, source, routes, refusals, protection, rules);
                    break;
                case (NamedRules.Section, JsonValueKind.Object) or (DocumentSchema.Field, JsonValueKind.String):
                    break;
                case ("https", _):
                    https = FindEntry<HttpsEntry>(document, member.Value, member.Name, source, refusals) is { } entry
                        ? HttpsPolicy.Read(entry, new FieldReader(member.Name, source, refusals))
                        : null;
                    break;
                default:
                    refusals.Add(new Refusal(
                        member.Name, source,
                        "it is not the list 'routes', or the object 'services', 'https', 'certificates' or 'accessRules'."));
                    protection.NoteRejected(member.Value);
                    break;
            }
        }

        var hasAccess = AccessSyntax.HasAccess(document.Root);
        var ambiguities = hasAccess ? AccessSyntax.FindAmbiguities(document, document.Root) : [];
        refusals.AddRange(ambiguities.Select(error => new Refusal("a field", source, error)));
        var errors = string.Join(' ', refusals.Take(ErrorsShownMax).Select(static refusal => $"{refusal.Subject}: {refusal.Reason}"));
        return protection.Apply(new ProxyDocument(version, services.ToImmutable(), routes, refusals)
        {
            Https = https,
            Certificates = certificates,
            Rejection = hasAccess && refusals.Count > 0 ? $"a document with access rules only applies without errors. {errors}" : null,
        });
    }

    /// <summary>Reads a part of the document. If it is unreadable, this reports it and returns null.</summary>
    private static T? FindEntry<T>(ParsedDocument document, JsonElement part, string subject, string source, List<Refusal> refusals)
        where T : class
    {
        try
        {
            return Reader.Read<T>(document, part);
        }
        catch (JsonException unreadable)
        {
            refusals.Add(new Refusal(subject, source, unreadable.Message));
            return null;
        }
    }

    private static NamedRules ReadRules(ParsedDocument document, string source, List<Refusal> refusals)
    {
        var rules = new NamedRules();
        if (document.Root.TryGetProperty(NamedRules.Section, out var section) && section.ValueKind == JsonValueKind.Object)
        {
            foreach (var member in section.EnumerateObject())
            {
                var subject = $"access rule {member.Name}";
                var errors = FindEntry<AccessEntry>(document, member.Value, subject, source, refusals) is { } rule
                    ? rules.Add(member.Name, rule)
                    : [];
                refusals.AddRange(errors.Select(error => new Refusal(subject, source, error)));
            }
        }

        return rules;
    }

    private static void ReadServices(
        ParsedDocument document, JsonElement members, string source, ImmutableDictionary<string, ServicePolicy>.Builder services,
        List<Refusal> refusals, ProtectedServices protection)
    {
        foreach (var member in members.EnumerateObject())
        {
            protection.NoteSettings(member.Value, member.Name);
            var entry = member.Value.ValueKind == JsonValueKind.Null
                ? new ServiceEntry()
                : FindEntry<ServiceEntry>(document, member.Value, $"service {member.Name}", source, refusals);
            if (entry is not null)
            {
                services[member.Name.Trim()] = PolicyReader.Read(entry, member.Name, source, refusals);
            }
            else
            {
                protection.NoteRejected(member.Value, member.Name);

                // The other readers see only the split, and apply it.
                if (DocumentSplits.FindShares(document, member.Value) is { } split)
                {
                    var name = member.Name.Trim();
                    services[name] = (services.GetValueOrDefault(name) ?? ServicePolicy.Default) with { Split = split };
                }
            }
        }
    }

    private static void ReadRoutes(
        ParsedDocument document, JsonElement members, string source, List<RouteDeclaration> routes, List<Refusal> refusals,
        ProtectedServices protection, NamedRules rules)
    {
        HashSet<string> names = new(StringComparer.Ordinal);
        var position = 0;
        foreach (var member in members.EnumerateArray())
        {
            var subject = $"route {++position}";
            var accepted = routes.Count;
            if (FindEntry<RouteEntry>(document, member, subject, source, refusals) is { } entry)
            {
                var service = entry.Service?.Trim() ?? (entry.Redirect is null ? null : RedirectReader.Service);
                entry = rules.Resolve(entry) with { Name = entry.Name?.Trim(), Service = service };
                if (entry is not { Name.Length: > 0, Service.Length: > 0 })
                {
                    refusals.Add(new Refusal(subject, source, "it has no name or no service."));
                }
                else if (entry.Service.Contains('/', StringComparison.Ordinal))
                {
                    refusals.Add(new Refusal($"route {entry.Name}", source, $"'{entry.Service}' is not a service: names have no slash."));
                }
                else if (!names.Add(entry.Name))
                {
                    refusals.Add(new Refusal($"route {entry.Name}", source, "an earlier route has the same name."));
                }
                else
                {
                    routes.AddRange(RouteReader.Read(entry, entry.Name, entry.Service, source, refusals)
                        .Select(route => route with { IsFromDocument = true }));
                }
            }

            if (routes.Count == accepted || AccessSyntax.FindAmbiguities(document, member).Any())
            {
                protection.NoteRejected(member);
            }
        }
    }
}
