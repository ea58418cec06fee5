using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Keys;
using Coordination.Ctl.Printing;
using Coordination.Protocol.Etcd;
using Google.Protobuf;

namespace Coordination.Ctl.Members;

/// <summary>The commands <c>member ...</c>.</summary>
internal static class MemberCommands
{
    private static readonly string[] Schemes = ["http", "https", "unix", "unixs"];

    private static readonly Flag PeerUrls = Flag.Text("peer-urls", "comma separated peer URLs for the member");

    public static readonly Command Command = new("member", "Membership related commands")
    {
        Commands =
        [
            new Command("add", "Adds a member into the cluster", AddAsync)
            {
                Arguments = "<memberName>",
                Flags = [Flag.Switch("learner", "indicates if the new member is raft learner"), PeerUrls],
            },
            new Command("list", "Lists all members in the cluster", ListAsync)
            {
                Flags = [KeyArguments.Consistency],
                Description = "The simple format has ID, Status, Name, Peer Addrs, Client Addrs, Is Learner.",
            },
            new Command("promote", "Promotes a non-voting member in the cluster", PromoteAsync) { Arguments = "<memberID>" },
            new Command("remove", "Removes a member from the cluster", RemoveAsync) { Arguments = "<memberID>" },
            new Command("update", "Updates a member in the cluster", UpdateAsync) { Arguments = "<memberID>", Flags = [PeerUrls] },
        ],
    };

    private static async Task<int> AddAsync(Invocation invocation)
    {
        var parsed = invocation.Parsed.Require(1, int.MaxValue, "member name not provided");
        parsed.Require(1, "too many arguments");
        var urls = ReadUrls(parsed);
        var response = await invocation.Connection.CallAsync(
            (server, call) => server.Cluster.MemberAddAsync(
                new MemberAddRequest { PeerURLs = { urls }, IsLearner = parsed.Is("learner") }, call));
        Write(invocation, response, response.Header, response.Member.ID, "added to", response.Members, [response.Member]);
        if (invocation.Output.Format == OutputFormat.Simple)
        {
            var cluster = response.Members.SelectMany(
                member => member.PeerURLs.Select(url => $"{(member.ID == response.Member.ID ? parsed[0] : member.Name)}={url}"));
            invocation.Output.Line($"""

                ETCD_NAME="{parsed[0]}"
                ETCD_INITIAL_CLUSTER="{string.Join(',', cluster)}"
                ETCD_INITIAL_ADVERTISE_PEER_URLS="{string.Join(',', urls)}"
                ETCD_INITIAL_CLUSTER_STATE="existing"
                """);
        }

        return ExitCode.Success;
    }

    private static async Task<int> RemoveAsync(Invocation invocation)
    {
        var id = ReadMember(invocation.Parsed);
        await SeedCheck.RunAsync(invocation.Connection, id);
        var response = await invocation.Connection.CallAsync(
            (server, call) => server.Cluster.MemberRemoveAsync(new MemberRemoveRequest { ID = id }, call));
        Write(invocation, response, response.Header, id, "removed from", response.Members);
        return ExitCode.Success;
    }

    private static async Task<int> UpdateAsync(Invocation invocation)
    {
        var id = ReadMember(invocation.Parsed);
        var urls = ReadUrls(invocation.Parsed);
        var response = await invocation.Connection.CallAsync(
            (server, call) => server.Cluster.MemberUpdateAsync(new MemberUpdateRequest { ID = id, PeerURLs = { urls } }, call));
        Write(invocation, response, response.Header, id, "updated in", response.Members);
        return ExitCode.Success;
    }

    private static async Task<int> PromoteAsync(Invocation invocation)
    {
        var id = ReadMember(invocation.Parsed);
        var response = await invocation.Connection.CallAsync(
            (server, call) => server.Cluster.MemberPromoteAsync(new MemberPromoteRequest { ID = id }, call));
        Write(invocation, response, response.Header, id, "promoted in", response.Members);
        return ExitCode.Success;
    }

    private static async Task<int> ListAsync(Invocation invocation)
    {
        var request = new MemberListRequest { Linearizable = !KeyArguments.IsSerializable(invocation.Parsed) };
        var response = await invocation.Connection.CallAsync(
            (server, call) => server.Cluster.MemberListAsync(request, call));
        string[][] rows = [.. response.Members.Select(Row)];
        invocation.Output.Write(new Reply(rows.Select(static row => string.Join(", ", row)))
        {
            Message = response,
            Fields = lines => Describe(lines.Header(response.Header), response.Members),
            Table = new Table(["ID", "STATUS", "NAME", "PEER ADDRS", "CLIENT ADDRS", "IS LEARNER"], rows),
        });
        return ExitCode.Success;
    }

    private static void Write(
        Invocation invocation,
        IMessage response,
        ResponseHeader header,
        ulong id,
        string change,
        IEnumerable<Member> members,
        IReadOnlyList<Member>? added = null) =>
        invocation.Output.Write(new Reply(output => output.Line($"Member {id:x16} {change} cluster {header.ClusterId:x16}"))
        {
            Message = response,
            Fields = lines => Describe(Describe(lines.Header(header), added ?? []), members),
        });

    private static FieldLines Describe(FieldLines lines, IEnumerable<Member> members)
    {
        foreach (var member in members)
        {
            lines.Value("ID", member.ID).Quoted("Name", member.Name);
            foreach (var url in member.PeerURLs)
            {
                lines.Quoted("PeerURL", url);
            }

            foreach (var url in member.ClientURLs)
            {
                lines.Quoted("ClientURL", url);
            }

            lines.Value("IsLearner", member.IsLearner).Line();
        }

        return lines;
    }

    private static string[] Row(Member member) =>
    [
        $"{member.ID:x}", member.Name.Length > 0 ? "started" : "unstarted", member.Name, string.Join(',', member.PeerURLs),
        string.Join(',', member.ClientURLs), member.IsLearner ? "true" : "false",
    ];

    private static ulong ReadMember(ParsedArguments parsed) =>
        MemberIdText.Read(parsed.Require(1, "member ID is not provided")[0], "bad member ID arg");

    private static string[] ReadUrls(ParsedArguments parsed)
    {
        var urls = parsed.Text("peer-urls") is { Length: > 0 } text
            ? text.Split(',')
            : throw CommandException.BadArguments("member peer urls not provided");
        var invalid = Array.Find(urls, url => !Schemes.Any(scheme => url.StartsWith($"{scheme}://", StringComparison.Ordinal)));
        return invalid is null
            ? urls
            : throw new CommandException(ExitCode.Error, $"URL scheme must be http, https, unix, or unixs: {invalid}");
    }
}
