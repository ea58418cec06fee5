using Coordination.Ctl.Access;
using Coordination.Ctl.Applications;
using Coordination.Ctl.Backups;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Completion;
using Coordination.Ctl.Contexts;
using Coordination.Ctl.Doctor;
using Coordination.Ctl.Keys;
using Coordination.Ctl.Leases;
using Coordination.Ctl.Maintenance;
using Coordination.Ctl.Members;
using Coordination.Ctl.Migration;
using Coordination.Ctl.Overview;
using Coordination.Ctl.Partitioning;
using Coordination.Ctl.Rollouts;
using Coordination.Ctl.Routes;
using Coordination.Ctl.Running;
using Coordination.Ctl.Sizing;
using Coordination.Ctl.Ui;

namespace Coordination.Ctl;

/// <summary>All commands.</summary>
internal static class Commands
{
    /// <summary>Gets the program with its commands. A property, since help and completion are commands that read it.</summary>
    public static Command Root { get; } = new(HelpText.Program, "Works with clusters of the coordinator and of etcd")
    {
        Description = "Run 'coordctl COMMAND --help' for the subcommands and flags of a command.",
        Flags = [Flag.Switch("version", "print the version of coordctl")],
        Commands =
        [
            .. Section(
                "COMMON COMMANDS",
                StatusCommand.Command, GetCommand.Command, PutCommand.Command, DelCommand.Command, WatchCommand.Command,
                ServicesCommand.Command, DoctorCommand.Command, UiCommand.Command),
            .. Section(
                "RUN AND ROUTE SERVICES",
                RunCommand.Command, ConfigCommand.Command, RouteCommands.Command, SecretCommands.Command, RolloutCommand.Command,
                SiteCommand.Command),
            .. Section(
                "USE LOCKS, ELECTIONS AND QUEUES",
                LocksCommand.Command, LockCommand.Command, ElectionsCommand.Command, ElectCommand.Command, QueuesCommand.Command,
                JobsCommand.Command),
            .. Section(
                "WORK WITH KEYS",
                TxnCommand.Command, LeaseCommands.Command, HistoryCommand.Command, TopCommand.Command),
            .. Section(
                "MANAGE THE CLUSTER",
                MembersCommand.Command, MemberCommands.Command, EndpointCommands.Command, MoveLeaderCommand.Command,
                PartitionsCommand.Command, SizeCommand.Command, UpgradeCommands.Command, DowngradeCommands.Command),
            .. Section(
                "MAINTAIN THE STORE",
                AlarmCommands.Command, CompactionCommand.Command, DefragCommand.Command, CheckCommands.Command,
                DamagedEntriesCommand.Command),
            .. Section(
                "BACK UP AND MIGRATE",
                BackupCommands.Command, SnapshotCommands.Command, MigrateCommand.Command, ImportCommands.Command,
                MakeMirrorCommand.Command),
            .. Section(
                "CONTROL ACCESS",
                AppCommands.Command, AuthCommands.Command, UserCommands.Command, RoleCommands.Command, ContextCommands.Command,
                TokenCommands.Command, AuthorityCommands.Command),
            .. Section(
                "GET HELP",
                HelpCommand.Command, OptionsCommand.Command, VersionCommand.Command, CompletionCommands.Command),
            CompletionCommands.WordsCommand,
        ],
    };

    private static IEnumerable<Command> Section(string title, params Command[] commands) =>
        commands.Select(command => command with { Section = title });
}
