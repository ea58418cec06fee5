using System.Globalization;

namespace Coordination.Api.V2;

/// <summary>Reads the parameters of a request for a node, in etcd's order, so that the first error is the same.</summary>
internal static class NodeParameters
{
    private static readonly string[] True = ["1", "t", "T", "TRUE", "true", "True"];
    private static readonly string[] False = ["0", "f", "F", "FALSE", "false", "False"];

    /// <summary>Returns the request.</summary>
    /// <exception cref="V2Exception">A parameter is invalid.</exception>
    public static NodeRequest Read(string path, string method, IReadOnlyDictionary<string, string> parameters)
    {
        var previousIndex = ReadIndex(parameters, "prevIndex");
        var waitIndex = ReadIndex(parameters, "waitIndex");
        var isRecursive = ReadSwitch(parameters, "recursive");
        _ = ReadSwitch(parameters, "sorted");
        var isWait = ReadSwitch(parameters, "wait");
        var isDirectory = ReadSwitch(parameters, "dir");
        var needsQuorum = ReadSwitch(parameters, "quorum");
        var isStream = ReadSwitch(parameters, "stream");
        if (isWait && !HttpMethods.IsGet(method))
        {
            throw new V2Exception(V2Error.WaitNeedsGet);
        }

        var hasPreviousValue = parameters.TryGetValue("prevValue", out var previousValue);
        if (hasPreviousValue && previousValue!.Length == 0)
        {
            throw new V2Exception(V2Error.PreviousValueEmpty);
        }

        var request = new NodeRequest(path)
        {
            PreviousIndex = previousIndex,
            WaitIndex = waitIndex,
            IsRecursive = isRecursive,
            IsWait = isWait,
            IsDirectory = isDirectory,
            NeedsQuorum = needsQuorum,
            IsStream = isStream,
            PreviousValue = previousValue,
            OmitsNode = ReadSwitch(parameters, "noValueOnSuccess"),
            Value = parameters.GetValueOrDefault("value", string.Empty),
            TimeToLive = ReadTimeToLive(parameters),
            PreviousExists = FindSwitch(parameters, "prevExist", isQuoted: false),
            IsRefresh = FindSwitch(parameters, "refresh", isQuoted: false) ?? false,
        };
        return request switch
        {
            { IsRefresh: true, Value.Length: > 0 } => throw new V2Exception(V2Error.ValueOnRefresh),
            { IsRefresh: true, TimeToLive: null } => throw new V2Exception(V2Error.NoTimeOnRefresh),
            _ => request,
        };
    }

    private static long ReadIndex(IReadOnlyDictionary<string, string> parameters, string name)
    {
        var text = parameters.GetValueOrDefault(name, string.Empty);
        return text.Length == 0 ? 0
            : ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var index) && index <= long.MaxValue ? (long)index
            : throw new V2Exception(V2Error.IndexNotNumber($"invalid value for \"{name}\""));
    }

    private static TimeSpan? ReadTimeToLive(IReadOnlyDictionary<string, string> parameters)
    {
        const string name = "ttl";
        var text = parameters.GetValueOrDefault(name, string.Empty);
        return text.Length == 0 ? null
            : uint.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds) ? TimeSpan.FromSeconds(seconds)
            : throw new V2Exception(V2Error.TimeNotNumber($"invalid value for \"{name}\""));
    }

    private static bool ReadSwitch(IReadOnlyDictionary<string, string> parameters, string name) =>
        FindSwitch(parameters, name, isQuoted: true) ?? false;

    private static bool? FindSwitch(IReadOnlyDictionary<string, string> parameters, string name, bool isQuoted) =>
        !parameters.TryGetValue(name, out var text) ? null
        : True.Contains(text) ? true
        : False.Contains(text) ? false
        : throw new V2Exception(V2Error.InvalidField($"invalid value for {(isQuoted ? $"\"{name}\"" : name)}"));
}
