using k8s;
using k8s.Models;

namespace OrleansCluster;

/// <summary>
/// Keeps a pod in the API server for each running silo, because Orleans declares a silo without a pod dead. The show runs the processes
/// itself, so a scheduling gate keeps Kubernetes from starting the pods.
/// </summary>
internal sealed class Pods : IDisposable
{
    private readonly Kubernetes _api;
    private readonly string _namespace;

    public Pods(string kubeconfig)
    {
        var configuration = KubernetesClientConfiguration.BuildConfigFromConfigFile(kubeconfig);
        (_api, _namespace) = (new Kubernetes(configuration), configuration.Namespace ?? "default");
    }

    /// <summary>Creates the pod of a silo, and adds the variables that a manifest would take from the pod's fields.</summary>
    public async Task CreateAsync(int silo, Ports ports, Dictionary<string, string?> variables, CancellationToken token)
    {
        var pod = new V1Pod
        {
            Metadata = new() { Name = NameOf(silo) },
            Spec = new() { Containers = [new() { Name = "silo", Image = "bank" }], SchedulingGates = [new() { Name = "bank/show" }] },
        };
        await _api.CoreV1.CreateNamespacedPodAsync(pod, _namespace, cancellationToken: token);
        (variables["POD_NAME"], variables["POD_NAMESPACE"], variables["POD_IP"]) = (NameOf(silo), _namespace, $"{ports.AddressOf(silo)}");
    }

    public Task DeleteAsync(int silo, CancellationToken token) =>
        _api.CoreV1.DeleteNamespacedPodAsync(NameOf(silo), _namespace, cancellationToken: token);

    /// <summary>Returns the names of the pods that their silos have labeled with the id of their cluster.</summary>
    public async Task<IEnumerable<string>> ListLabeledAsync(CancellationToken token) =>
        (await _api.CoreV1.ListNamespacedPodAsync(_namespace, labelSelector: "orleans/clusterId", cancellationToken: token))
        .Items.Select(pod => pod.Name());

    public void Dispose() => _api.Dispose();

    private static string NameOf(int silo) => $"bank-{silo:00}";
}
