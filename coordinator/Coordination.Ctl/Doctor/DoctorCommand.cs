using Coordination.Ctl.Applications;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Connections;
using Coordination.Ctl.Overview;
using Coordination.Replication.Directories;

namespace Coordination.Ctl.Doctor;

/// <summary>The command <c>doctor</c>.</summary>
internal static class DoctorCommand
{
    public static readonly Command Command = new("doctor", "Says what is wrong with a cluster, how serious it is, and what to do", RunAsync)
    {
        IsAddition = true,
        Arguments = "[data-dir...]",
        Description = """
            Without arguments, it examines all members of the cluster at --endpoints. With the data directories of stopped
            members, it examines these, and says which one has the newest data. It changes nothing. The exit code is 1 if
            it has found something.
            """,
        Flags =
        [
            Flag.Duration("observe", "how long to observe the servers, for rates such as failed requests", "3s"),
            Flag.Text("proxies", "the admin addresses of discovery proxies to examine, too, separated by commas"),
        ],
    };

    private static readonly TimeSpan ObservedMin = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan ObservedMax = TimeSpan.FromHours(1);

    private static async Task<int> RunAsync(Invocation invocation)
    {
        var output = invocation.Output;
        var diagnosis = invocation.Parsed.Count > 0 ? Examine(invocation.Parsed.Arguments) : await ExamineAsync(invocation);
        output.Write(diagnosis.ToReply());
        return diagnosis.Findings.Count == 0 ? ExitCode.Success : ExitCode.Error;
    }

    private static async Task<Diagnosis> ExamineAsync(Invocation invocation)
    {
        var time = invocation.Parsed.Duration("observe");
        if (time < ObservedMin || time > ObservedMax)
        {
            throw CommandException.BadArguments("--observe must be between 100ms and 1h");
        }

        var proxies = invocation.Parsed.Text("proxies") is { Length: > 0 } addresses
            ? ConnectionSettings.ReadAddresses(addresses, hasTls: false)
            : [];
        var connection = invocation.Connection;
        if (!Console.IsErrorRedirected)
        {
            await Console.Error.WriteLineAsync($"Observing the cluster for {Ages.Format(time)} ...");
        }

        var cluster = await Examination.RunAsync(connection, proxies, time);
        var diagnosis = Diagnosis.Of(cluster);
        return cluster is { HasUsers: true, Workload.HasServices: true }
            ? await ApplicationChecks.AddAsync(diagnosis, invocation)
            : diagnosis;
    }

    private static Diagnosis Examine(IEnumerable<string> folders)
    {
        List<(string Folder, StoredMember Member)> members = [];
        List<Finding> unreadable = [];
        foreach (var folder in folders)
        {
            try
            {
                members.Add((folder, StoppedMember.Read(folder.Length > 0 ? folder : ".")));
            }
            catch (DataDirectoryException refusal) when (refusal.InnerException is IOException)
            {
                unreadable.Add(FolderChecks.Unreadable(folder, refusal.Message));
            }
            catch (DataDirectoryException refusal)
            {
                // Advice from only some of the directories could lose data.
                throw new CommandException(ExitCode.Error, refusal.Message);
            }
        }

        return Diagnosis.Of(
            members.Select(static one => FolderChecks.Describe(one.Folder, one.Member)), [.. unreadable, .. FolderChecks.Run(members)]);
    }
}
