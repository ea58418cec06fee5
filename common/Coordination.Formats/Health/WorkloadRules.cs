namespace Coordination.Formats;

/// <summary>Finds out whether users' requests and jobs fail, and why.</summary>
internal static class WorkloadRules
{
    private const int ErrorLengthMax = 300;

    public static IEnumerable<Finding> Run(WorkloadState state, DateTimeOffset now) =>
    [
        .. state.Services.Select(Find).OfType<Finding>(),
        .. UnstableElection.ToFindings(state.UnstableElections),
        .. state.LostServices.Select(static service => Finding.Critical(
            Problem.ServiceHasNoInstance, service, $"Service {service} is down: it has lost its last instance.",
            "Start an instance. If the service is no longer needed, run 'coordctl services --retire SERVICE'.")),
        .. state.MissingProxies.Select(static missing => Finding.Warning(
            Problem.ProxyIsMissing, missing.Proxy,
            $"The proxy {missing.Proxy} has stopped reporting. It has crashed, or cannot reach the cluster and serves outdated routes.",
            $"Read its log. If it is gone for good, delete the key {missing.Key}, or wait for a day.")),
        .. ProxyRules.Run(state.Proxies, now),
        .. LockRules.Run(state.Locks, now),
        .. state.Jobs.Select(Find).OfType<Finding>(),
        .. state.DeadLetters.Where(static queue => queue.Dead > 0).OrderByDescending(static queue => queue.Dead).Select(
            static queue => Finding.Warning(
                Problem.QueueHasDeadLetters, queue.Queue,
                $"Queue {queue.Queue} has {queue.Dead} dead {(queue.Dead == 1 ? "letter" : "letters")}.",
                "Its page in the console shows their errors. Requeue or delete them there.")),
    ];

    public static Finding? Find(ServiceSummary service) => service.Problem switch
    {
        Problem.ServiceHasNoInstance => Finding.Critical(
            Problem.ServiceHasNoInstance, service.Name, $"Service {service.Name}: 0 of {service.Instances} accept work.",
            "Its instances are critical, draining or unreadable. 'coordctl services SERVICE' shows why."),
        Problem.ServiceHasNoLeader => Finding.Critical(
            Problem.ServiceHasNoLeader, service.Name, $"Service {service.Name} has no healthy leader, so requests for its leader fail.",
            "'coordctl elections' shows the candidates. Read their logs.") with
        {
            Page = "guides/leaders.md",
        },
        _ => null,
    };

    public static Finding? Find(StoredJob job)
    {
        if (job.Failures is not [var last, ..] failures)
        {
            return null;
        }

        var error = last.Description?.Error is { Length: > 0 } text
            ? text.Length > ErrorLengthMax ? $"{text[..ErrorLengthMax]}..." : text
            : last.State == JobRunDocument.Interrupted ? "The run was interrupted." : "The error is unknown.";
        return Finding.Warning(
            Problem.JobFails, job.Name,
            $"Job {job.Name} failed in its last {(failures.Count == 1 ? "run" : $"{failures.Count} runs")}. {error}",
            "Read the log of its process. 'coordctl jobs JOB --run-now' tries again; a paused job is not reported.");
    }
}
