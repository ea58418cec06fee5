using System.Net;

namespace Coordination.Consul;

/// <summary>Reads and validates the service of a request.</summary>
internal static class RegistrationReader
{
    private const int NameLengthMax = 512;
    private const int MetaPairsMax = 64;
    private const int MetaKeyLengthMax = 128;
    private const int MetaValueLengthMax = 512;

    /// <summary>Returns the service without checks.</summary>
    /// <param name="service">The fields of the service.</param>
    /// <param name="nameField">The field with its name.</param>
    /// <param name="addressDefault">The address of a service that has none.</param>
    public static RegistrationDraft Read(Fields service, string nameField, string addressDefault)
    {
        var name = CheckLength(service.FindText(nameField) ?? throw ConsulException.BadRequest("Missing service name"), nameField);
        if (name.Contains('/', StringComparison.Ordinal))
        {
            throw ConsulException.BadRequest("Invalid service name: it must not have a slash");
        }

        if (service.FindText("Kind") is not (null or "typical") || service.Has("Connect") || service.Has("Proxy"))
        {
            throw LeftOutRoutes.Refuse("connect/");
        }

        var id = CheckLength(service.FindText("ID") ?? name, "ID");
        var meta = ReadMeta(service, "Meta");
        meta.Remove(CheckDefinition.Key, out var checkMeta);
        var weights = service.Object("Weights");
        var instance = new ServiceInstance
        {
            Service = name,
            Id = Escape(id),
            Address = CheckAddress(service.FindText("Address") ?? addressDefault),
            Port = (int)service.Number("Port", ushort.MaxValue),
            Tags = service.Texts("Tags"),
            Metadata = meta,
        };
        return new RegistrationDraft(
            instance with { Weight = Math.Max((int)weights.Number("Passing", ushort.MaxValue), 1) * Registration.WeightFactor },
            new ConsulSection(
                id, [], TaggedAddresses: ReadTaggedAddresses(service), CheckMeta: checkMeta,
                WarningWeight: weights.IsEmpty ? null : (int)weights.Number("Warning", ushort.MaxValue),
                EnableTagOverride: service.Switch("EnableTagOverride")));
    }

    public static Dictionary<string, string> ReadMeta(Fields owner, string field)
    {
        var meta = owner.Map(field);
        return meta.Count <= MetaPairsMax && meta.All(static pair => IsMetaKey(pair.Key) && pair.Value.Length <= MetaValueLengthMax)
            ? meta
            : throw ConsulException.BadRequest(
                $"Invalid Service Meta: use at most {MetaPairsMax} pairs, keys of up to {MetaKeyLengthMax} characters from A-Za-z0-9_-, "
                    + $"and values of up to {MetaValueLengthMax} characters");
    }

    /// <summary>Returns an id as a part of a key, which has no slash.</summary>
    public static string Escape(string id) =>
        id.Replace("%", "%25", StringComparison.Ordinal).Replace("/", "%2F", StringComparison.Ordinal);

    public static string CheckLength(string text, string field) =>
        text.Length <= NameLengthMax ? text : throw ConsulException.BadRequest($"Invalid {field}: use at most {NameLengthMax} characters");

    public static bool IsAny(IPAddress address) => address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any);

    private static string CheckAddress(string text) =>
        HostAddress.Find(text.Trim()) is null || (IPAddress.TryParse(text, out var address) && IsAny(address))
            ? throw ConsulException.BadRequest("Invalid service address: use an address at which clients reach the service")
            : CheckLength(text, "Address");

    private static bool IsMetaKey(string key) => key.Length is > 0 and <= MetaKeyLengthMax
        && key.All(static character => char.IsAsciiLetterOrDigit(character) || character is '_' or '-');

    private static Dictionary<string, ConsulSection.TaggedAddress>? ReadTaggedAddresses(Fields service)
    {
        Dictionary<string, ConsulSection.TaggedAddress> addresses = [];
        foreach (var (name, tagged) in service.Object("TaggedAddresses").Pairs())
        {
            addresses[name] = new(tagged.Text("Address"), (int)tagged.Number("Port", ushort.MaxValue));
        }

        return addresses.Count > 0 ? addresses : null;
    }
}
