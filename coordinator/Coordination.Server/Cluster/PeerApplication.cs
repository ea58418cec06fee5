using Coordination.Api.Watching;
using Coordination.Partitioning.Members;
using Coordination.Replication.Network;
using Coordination.Server.Elastic;
using Coordination.Server.Hosting;
using Coordination.Server.Http;
using Coordination.Server.Incarnations;
using Coordination.Server.Listening;
using Coordination.Server.Listening.Ports;
using Coordination.Transport.Hosting;
using Grpc.AspNetCore.Server.Model;

namespace Coordination.Server.Cluster;

/// <summary>Builds the web application for other members: their streams and watches, and what they ask over HTTP.</summary>
internal static class PeerApplication
{
    /// <summary>The time for connections to close. Their streams have ended before the application stops.</summary>
    private static readonly TimeSpan ShutdownTimeout = TimeSpan.FromSeconds(1);

    public static WebApplication Build(
        OpenPorts ports, PeerWatches watches, ClusterMembers members, Participants participants, WitnessAdmission witnesses,
        SkippedEntryAnswers skipped, LocalIncarnation incarnation, NodeOptions options, TimeProvider time, ILoggerFactory loggers)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore();
        builder.Services.AddSingleton(loggers);
        builder.Services.AddMetrics();
        builder.Services.AddSingleton<IHostLifetime, EmbeddedLifetime>();
        builder.Services.Configure<HostOptions>(static host => host.ShutdownTimeout = ShutdownTimeout);
        builder.Services.AddPeerPorts(ports);
        builder.Services.AddRouting();
        builder.Services.AddPeerTransport(watches.Network);
        builder.Services.AddSingleton(new PeerWatchService(watches, time));
        builder.Services.AddSingleton<IServiceMethodProvider<PeerWatchService>, PeerWatchMethods>();
        if (options.Elastic is { } elastic)
        {
            RemoteStreams.AddTo(builder.Services, elastic);
        }

        var application = builder.Build();
        application.Use(next => context => PlainText.ExplainRefusalsAsync(context, next));
        application.UseRouting();
        application.MapPeerTransport();
        application.MapGrpcService<PeerWatchService>();
        MemberEndpoints.Map(application, members, participants, witnesses, incarnation, options.Locator);
        skipped.Map(application);
        options.Elastic?.Map(application);
        options.Locator?.Map(application);
        application.UseEndpoints(static _ => { });
        return application;
    }
}
