using System.Globalization;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Printing;
using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Google.Protobuf;
using Grpc.Core;
using ServiceLeader = Coordination.Recipes.ServiceLeader;

namespace Coordination.Ctl.Overview;

/// <summary>The command <c>services</c>: the registered services, or the instances of one.</summary>
internal static class ServicesCommand
{
    public static readonly Command Command = new(
        "services", "Shows registered services, or the instances of one", CoordinatorErrors.Explain(RunAsync))
    {
        IsAddition = true,
        Arguments = "[service]",
        ArgumentsMax = 1,
        Flags =
        [
            Flag.Text("drain", "the ID of an instance that shall get no new work, also after a restart"),
            Flag.Text("undrain", "the ID of a draining instance that shall get work again"),
            Flag.Text("register", "the ID of an instance to register; it stays until it is deregistered"),
            Flag.Text("address", "with --register: host and port, such as 10.0.0.7:5432"),
            Flag.Text("check", "with --register: the health check that members run, such as tcp, http:/health or grpc"),
            Flag.Text("metadata", "with --register: further properties, such as check.interval=5s,check.failures=2"),
            Flag.Text("deregister", "the ID of an instance to remove"),
            Flag.Text("retire", "a stopped service that is no longer expected; proxies drop its routes"),
        ],
    };

    private static async Task<int> RunAsync(Invocation invocation)
    {
        var parsed = invocation.Parsed;
        if (parsed.Text("retire") is { Length: > 0 } retired)
        {
            return await RetireAsync(invocation, retired);
        }

        if (parsed.Count == 0)
        {
            return Command.Flags.FirstOrDefault(flag => parsed.Text(flag.Name).Length > 0) is { } given
                ? throw CommandException.BadArguments($"--{given.Name} needs the name of a service: coordctl services SERVICE ...")
                : await ListAsync(invocation);
        }

        if (parsed.Text("drain") is { Length: > 0 } id)
        {
            await invocation.Connection.CallAsync((server, call) => new Services.ServicesClient(server.Calls).UpdateInstanceAsync(
                new UpdateInstanceRequest { Name = parsed[0], Id = id, Draining = true }, call));
        }

        if (parsed.Text("undrain") is { Length: > 0 } resumed)
        {
            await invocation.Connection.CallAsync((server, call) => new Services.ServicesClient(server.Calls).UpdateInstanceAsync(
                new UpdateInstanceRequest { Name = parsed[0], Id = resumed, Draining = false }, call));
        }

        if (parsed.Text("register") is { Length: > 0 } added)
        {
            var request = ReadRegistration(parsed, added);
            var registered = await invocation.Connection.CallAsync(
                (server, call) => new Services.ServicesClient(server.Calls).RegisterAsync(request, call));
            if (registered.LeaseId != 0)
            {
                throw new CommandException(
                    ExitCode.Error, "The server is older, and removes the instance after 15 seconds. Update it first.");
            }
        }

        if (parsed.Text("deregister") is { Length: > 0 } removed)
        {
            await invocation.Connection.CallAsync((server, call) => new Services.ServicesClient(server.Calls).DeregisterAsync(
                new DeregisterRequest { Name = parsed[0], Id = removed }, call));
        }

        var response = await invocation.Connection.CallAsync(
            (server, call) => new Services.ServicesClient(server.Calls).QueryAsync(
                new QueryRequest { Name = parsed[0], All = true }, call));
        var listing = new Listing("id", "address", "status", "zone", "version", "weight", "tags", "note", "role", "ports");
        var leader = response.Instances.Where(static instance => instance.LeaderToken > 0).MaxBy(static instance => instance.LeaderToken);
        foreach (var instance in response.Instances)
        {
            var role = instance.Id == leader?.Id ? new Cell(ServiceLeader.LeaderName, CellColor.Green)
                : instance.Election.Length > 0 || instance.LeaderToken > 0 ? ServiceLeader.FollowerName
                : "";
            var ports = instance.Ports.OrderBy(static port => port.Key, StringComparer.Ordinal).Select(port => $"{port.Key}={port.Value}");
            listing.Add(
                instance.Id, $"{instance.Address}:{instance.Port}", StatusOf(instance), instance.Zone, instance.Version, instance.Weight,
                string.Join(',', instance.Tags), instance.Note, role, string.Join(',', ports));
        }

        foreach (var instance in response.Unreadable)
        {
            listing.Add(
                instance.Id, null, new Cell("unreadable", CellColor.Red), null, null, new Cell(null), null, instance.Reason, null, null);
        }

        invocation.Output.Write(listing.ToReply($"The service '{parsed[0]}' has no instances. 'coordctl services' lists all services."));
        return ExitCode.Success;
    }

    private static async Task<int> RetireAsync(Invocation invocation, string service)
    {
        var request = new DeleteRangeRequest { Key = ByteString.CopyFromUtf8(ExpectedKeys.Default.Services + service) };
        var removal = await invocation.Connection.CallAsync(
            (server, call) => new KV.KVClient(server.Calls).DeleteRangeAsync(request, call));
        return removal.Deleted > 0 ? await ListAsync(invocation) : throw new CommandException(
            ExitCode.Error, $"No stopped service '{service}' is expected. Stop its instances first; 'coordctl services' lists the names.");
    }

    private static async Task<IEnumerable<string>> ListStoppedAsync(Invocation invocation)
    {
        try
        {
            var prefix = ExpectedKeys.Default.Services;
            return (await StoredKeys.ReadAsync(invocation, prefix)).Select(key => key.Name[prefix.Length..]);
        }
        catch (RpcException denied) when (denied.StatusCode == StatusCode.PermissionDenied)
        {
            return [];
        }
    }

    private static RegisterRequest ReadRegistration(ParsedArguments parsed, string id)
    {
        var address = parsed.Text("address");
        var colon = address.LastIndexOf(':');
        if (colon <= 0 || !ushort.TryParse(address.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var port))
        {
            throw CommandException.BadArguments("--register needs --address with host and port, such as 10.0.0.7:5432");
        }

        var request = new RegisterRequest
        {
            Name = parsed[0],
            Id = id,
            Address = address[..colon].Trim('[', ']'),
            Port = port,
            Permanent = true,
        };
        foreach (var entry in parsed.Text("metadata").Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            var separator = entry.IndexOf('=', StringComparison.Ordinal);
            request.Metadata[separator > 0 ? entry[..separator] : throw CommandException.BadArguments($"'{entry}' is not KEY=VALUE")] =
                entry[(separator + 1)..];
        }

        if (parsed.Text("check") is { Length: > 0 } check)
        {
            request.Metadata["check"] = check;
        }

        return request;
    }

    private static async Task<int> ListAsync(Invocation invocation)
    {
        var response = await invocation.Connection.CallAsync(
            static (server, call) => new Services.ServicesClient(server.Calls).ListNamesAsync(new() { Health = true }, call));
        var listing = new Listing("service", "instances", "healthy");
        foreach (var service in response.Services)
        {
            var healthy = service.Instances - service.Unhealthy;
            var color = healthy == 0 ? CellColor.Red : service.Unhealthy > 0 ? CellColor.Yellow : CellColor.Green;
            listing.Add(service.Name, service.Instances, new Cell(healthy, color));
        }

        foreach (var name in (await ListStoppedAsync(invocation)).Except(response.Services.Select(static service => service.Name)))
        {
            listing.Add(name, 0, new Cell(0, CellColor.Red));
        }

        invocation.Output.Write(listing.ToReply("No service is registered."));
        return ExitCode.Success;
    }

    private static Cell StatusOf(Instance instance) => instance switch
    {
        { Draining: true } => new Cell("draining", CellColor.Yellow),
        { Status: "passing" } => new Cell(instance.Status, CellColor.Green),
        { Status: "warning" } => new Cell(instance.Status, CellColor.Yellow),
        _ => new Cell(instance.Status, CellColor.Red),
    };
}
