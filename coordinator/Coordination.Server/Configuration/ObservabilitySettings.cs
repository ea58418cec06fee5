using Microsoft.Extensions.Logging;

namespace Coordination.Server.Configuration;

/// <summary>Declares the settings of logs, metrics and traces.</summary>
internal static class ObservabilitySettings
{
    private static readonly SettingSection Section = new(SettingGroup.Observability);

    private static readonly SettingForm<LogLevel> Levels = SettingForms.Choice(
        ("debug", LogLevel.Debug), ("info", LogLevel.Information),
        ("warn", LogLevel.Warning), ("error", LogLevel.Error),
        ("dpanic", LogLevel.Critical), ("panic", LogLevel.Critical),
        ("fatal", LogLevel.Critical));

    public static readonly Setting<bool> EnableLogRotation = Section.Part(
        "enable-log-rotation", SettingForms.Boolean, false,
        "Whether the node replaces large log files of --log-outputs.");

    public static readonly Setting<LogRotationOptions> LogRotation = Section.Part(
        "log-rotation-config-json", LogRotationOptions.Form, LogRotationOptions.Default,
        "Rules for --enable-log-rotation as JSON: maxsize in MB, maxage in days, maxbackups, localtime, and compress.");

    public static readonly Setting<IReadOnlyList<Uri>> ListenMetricsUrls = Section.Option(
        "listen-metrics-urls", UrlForms.ListenedOrNone, static node => node.ListenMetricsUrls,
        static (node, value) => node with { ListenMetricsUrls = value },
        "Additional URLs to listen on, which serve only metrics and health.");

    public static readonly Setting<bool> EnableTracing = Section.Part(
        "enable-distributed-tracing", SettingForms.Boolean, false,
        "Whether traces are sent to an OpenTelemetry collector.", ["experimental-enable-distributed-tracing"]);

    /// <summary>Gets all settings in the order of the help text.</summary>
    public static IReadOnlyList<IDescribedSetting> All { get; } =
    [
        SettingSection.Common.Option(
            "log-level", Levels, static node => node.LogLevel, static (node, value) => node with { LogLevel = value },
            "The lowest level that is logged: debug, info, warn, error or fatal."),
        SettingSection.Common.Option(
            "log-format", SettingForms.Choice(("json", LogFormat.Json), ("console", LogFormat.Console)),
            static node => node.LogFormat, static (node, value) => node with { LogFormat = value },
            "The format of log messages: json, or console for readable text."),
        Section.Option(
            "log-outputs", SettingForms.LogOutputs, static node => node.LogOutputs,
            static (node, value) => node with { LogOutputs = value },
            "Outputs of log messages, separated by commas: default, stdout, stderr, or paths. systemd/journal means stderr.",
            ["log-output"]),
        EnableLogRotation,
        LogRotation,
        Section.Option(
            "metrics", SettingForms.Choice(("basic", MetricsDetail.Basic), ("extensive", MetricsDetail.Extensive)),
            static node => node.MetricsDetail, static (node, value) => node with { MetricsDetail = value },
            "Detail of the metrics: basic, or extensive with histograms for each gRPC method."),
        ListenMetricsUrls,
        Section.Option(
            "warning-apply-duration", SettingForms.Duration(TimeSpan.Zero), static node => node.WarningApplyDuration,
            static (node, value) => node with { WarningApplyDuration = value },
            "Duration from which applying a batch of requests is logged as slow.", ["experimental-warning-apply-duration"]),
        Section.Option(
            "warning-unary-request-duration", SettingForms.Duration(TimeSpan.Zero), static node => node.WarningUnaryRequestDuration,
            static (node, value) => node with { WarningUnaryRequestDuration = value },
            "Duration from which a unary request is logged as slow.", ["experimental-warning-unary-request-duration"]),
        Section.Option(
            "timeline-bytes", SettingForms.ZeroOr(1L << 20, 256L << 20), static node => node.TimelineBytes,
            static (node, value) => node with { TimelineBytes = value },
            "Memory for the timelines of locks, elections and services, in bytes; 0 records none."),
        Section.Option(
            "timeline-retention", SettingForms.Duration(TimeSpan.FromMinutes(1)), static node => node.TimelineRetention,
            static (node, value) => node with { TimelineRetention = value },
            "Age at which entries leave the timelines."),
        EnableTracing,
        Section.Option(
            "distributed-tracing-address", SettingForms.RequiredText, static node => TracingOf(node).Address,
            static (node, value) => node with { Tracing = TracingOf(node) with { Address = value } },
            "Host and port of the collector.", ["experimental-distributed-tracing-address"]),
        Section.Option(
            "distributed-tracing-service-name", SettingForms.RequiredText, static node => TracingOf(node).ServiceName,
            static (node, value) => node with { Tracing = TracingOf(node) with { ServiceName = value } },
            "The name of the service in traces.", ["experimental-distributed-tracing-service-name"]),
        Section.Option(
            "distributed-tracing-instance-id", SettingForms.Text, static node => TracingOf(node).InstanceId,
            static (node, value) => node with { Tracing = TracingOf(node) with { InstanceId = value } },
            "The name of this node in traces.", ["experimental-distributed-tracing-instance-id"]),
        Section.Option(
            "distributed-tracing-sampling-rate", SettingForms.Int32(0, 1_000_000), static node => TracingOf(node).SamplingRatePerMillion,
            static (node, value) => node with { Tracing = TracingOf(node) with { SamplingRatePerMillion = value } },
            "Number of traces that are kept of a million.", ["experimental-distributed-tracing-sampling-rate"]),
    ];

    private static TracingOptions TracingOf(NodeOptions node) => node.Tracing ?? TracingOptions.Default;
}
